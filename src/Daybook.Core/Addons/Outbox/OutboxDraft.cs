using System.Diagnostics.CodeAnalysis;

namespace Daybook.Outboxes;

/// <summary>A command on its way into an outbox table, for the packages that write the row. Not thread-safe.</summary>
[Experimental("DAYBOOK900")]
public sealed class OutboxDraft
{
    private readonly IBookHost _host;
    private readonly string _outbox;

    /// <summary>Checks and serializes a command, with the tenant, user and trace of the caller.</summary>
    /// <exception cref="DaybookException">The book has no such outbox, or the command is invalid.</exception>
    public OutboxDraft(IDaybook book, string outbox, object command, CommandId? id, CommandOptions? options)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(outbox);
        ArgumentNullException.ThrowIfNull(command);
        var host = ((book as TenantBook)?.Host ?? ITenantHost.Behind(book)) as IBookHost ?? throw new DaybookException(
            ErrorCode.InvalidArgument, "The outbox needs an opened or injected book, or a wrapper that forwards its Streams.");
        var scope = (book as TenantBook)?.Scope ?? host.Ambient.Scope;
        options = CallerDefaults.Fill(options);
        (_host, _outbox, Options) = (host, outbox, options);
        Id = id ?? new CommandId(Guid.CreateVersion7(Site.Clock.GetUtcNow()));
        Entry = OutboxBodies.Write(
            Site, command, scope.Qualify(Id), isIdGiven: id is not null, scope.IsNone ? options : TenantBook.OptionsIn(scope, options));
    }

    /// <summary>The table that the relay reads.</summary>
    public IOutboxTable Table => Site.Table;

    /// <summary>The key of its row; null until that is written.</summary>
    public string? Key { get; set; }

    /// <summary>Whether its transaction may still commit after it has seemed to end.</summary>
    public bool IsInDoubt { get; set; }

    /// <summary>Whether its transaction is known to have committed.</summary>
    public bool HasCommitted { get; set; }

    /// <summary>Whether its transaction is known to have rolled back.</summary>
    public bool HasRolledBack { get; set; }

    /// <summary>Whether a different command took its id before its row was written.</summary>
    public bool IsReplaced { get; set; }

    /// <summary>The id under which the book records the command. It differs between tenants.</summary>
    public Guid RecordedId => Entry.Id;

    /// <summary>Whether the book's level allows a key with a prefix. It is known after <see cref="SealAsync"/>.</summary>
    public bool AllowsKeyPrefix { get; private set; }

    /// <summary>It changes when the host starts or stops.</summary>
    internal OutboxSite Site => OutboxSite.Of(_host, _outbox);

    internal OutboxEntry Entry { get; }

    internal CommandId Id { get; }

    internal CommandOptions? Options { get; }

    /// <summary>The key that follows another in its transaction; after null, the first of a new transaction.</summary>
    public string KeyAfter(string? previous) =>
        previous is null ? OutboxKey.First(Site.Clock.GetUtcNow(), Site.Scheduler.NewId()) : OutboxKey.Next(previous);

    /// <summary>Returns the content of its row, with personal data encrypted.</summary>
    public async Task<string> SealAsync(CancellationToken cancellationToken)
    {
        using var outside = OutcomeWait.OutsideTransaction(); // a key must not roll back with the application's transaction
        var entry = await Site.Sealing.SealAsync(Entry, cancellationToken).ConfigureAwait(false);
        AllowsKeyPrefix = entry.Book is not null;
        return entry.ToJson();
    }

    /// <summary>Logs that the command was discarded before its row was written.</summary>
    public void WarnUnsaved() => Site.WarnUnsaved(Entry);

    /// <summary>Logs that a different command has taken its id.</summary>
    public void WarnReplaced() => Site.WarnReplaced(Entry);

    /// <summary>Whether both commands have the same type and content.</summary>
    public bool HasSameCommand(OutboxDraft other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Entry.Type == other.Entry.Type && Entry.Body.AsSpan().SequenceEqual(other.Entry.Body);
    }

    /// <summary>Tells the relay that the row is committed, or soon will be. It does not wait or throw.</summary>
    public void Announce() => Site.Announce(Key ?? "");

    /// <summary>Whether a commit that threw may have succeeded, as after a lost connection or a cancellation.</summary>
    public static bool MayHaveCommitted(Exception failure)
    {
        ArgumentNullException.ThrowIfNull(failure);
        return TransientErrors.Is(failure);
    }

    /// <summary>Notes that a commit threw.</summary>
    public void NoteFailure(Exception failure) => IsInDoubt |= MayHaveCommitted(failure);

    /// <summary>Creates what the application gets.</summary>
    /// <param name="hasEnded">Finds out whether the row's transaction has ended.</param>
    public QueuedCommand ToQueued(Func<CancellationToken, ValueTask<bool>> hasEnded)
    {
        ArgumentNullException.ThrowIfNull(hasEnded);
        return new(Id, new OutcomeWait(this, hasEnded));
    }
}
