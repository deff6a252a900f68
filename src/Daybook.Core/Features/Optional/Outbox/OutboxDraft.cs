using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Features;

namespace Daybook.Outboxes;

/// <summary>A serialized command that is about to be inserted into an outbox table. For outbox providers; not thread-safe.</summary>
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

    /// <summary>The outbox table that the command is written to.</summary>
    public IOutboxTable Table => Site.Table;

    /// <summary>The key of the command's row; null until the row is written.</summary>
    public string? Key { get; set; }

    /// <summary>Whether the database transaction's result is unknown, so that it may still commit.</summary>
    public bool IsInDoubt { get; set; }

    /// <summary>Whether the database transaction is known to have committed.</summary>
    public bool HasCommitted { get; set; }

    /// <summary>Whether the database transaction is known to have rolled back.</summary>
    public bool HasRolledBack { get; set; }

    /// <summary>Whether a different command with the same id replaced this one before it was saved.</summary>
    public bool IsReplaced { get; set; }

    /// <summary>
    /// The command id that the book stores. For a tenant's command, it is derived from the original id and the tenant; otherwise it is the
    /// original id.
    /// </summary>
    public Guid RecordedId => Entry.Id;

    /// <summary>
    /// Whether the outbox provider may add a prefix to this row's key, to sort it after other rows. Read it after calling
    /// <see cref="SealAsync"/>.
    /// </summary>
    /// <remarks>It depends on the book's compatibility level: the oldest Daybook release that can open the book.</remarks>
    public bool AllowsKeyPrefix { get; private set; }

    /// <summary>It changes when the host starts or stops.</summary>
    internal OutboxSite Site => OutboxSite.Of(_host, _outbox);

    internal OutboxEntry Entry { get; }

    internal CommandId Id { get; }

    internal CommandOptions? Options { get; }

    /// <summary>Returns the next row key in a transaction. Pass null to get the first key of a new transaction.</summary>
    public string KeyAfter(string? previous) =>
        previous is null ? OutboxKey.First(Site.Clock.GetUtcNow(), Site.Scheduler.NewId()) : OutboxKey.Next(previous);

    /// <summary>Returns the content of the command's row, with personal data encrypted.</summary>
    public async Task<string> SealAsync(CancellationToken cancellationToken)
    {
        using var outside = OutcomeWait.OutsideTransaction(); // a key must not roll back with the application's transaction
        var entry = await Site.Sealing.SealAsync(Entry, cancellationToken).ConfigureAwait(false);
        AllowsKeyPrefix = entry.Book is not null;
        return entry.ToJson();
    }

    /// <summary>Logs that the command was discarded before its row was written.</summary>
    public void WarnUnsaved() => Site.WarnUnsaved(Entry);

    /// <summary>Logs that a different command with the same id replaced this one.</summary>
    public void WarnReplaced() => Site.WarnReplaced(Entry);

    /// <summary>Returns whether another draft holds a command of the same type and content as this one.</summary>
    public bool HasSameCommand(OutboxDraft other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Entry.Type == other.Entry.Type && Entry.Body.AsSpan().SequenceEqual(other.Entry.Body);
    }

    /// <summary>Notifies the background sender that the row is committed, or soon will be. It does not block or throw.</summary>
    public void Announce() => Site.Announce(Key ?? "");

    /// <summary>Whether a commit that threw may have succeeded, as after a lost connection or a cancellation.</summary>
    public static bool MayHaveCommitted(Exception failure)
    {
        ArgumentNullException.ThrowIfNull(failure);
        return TransientErrors.Is(failure);
    }

    /// <summary>Records a commit failure, and sets <see cref="IsInDoubt"/> if the commit may have succeeded.</summary>
    public void NoteFailure(Exception failure) => IsInDoubt |= MayHaveCommitted(failure);

    /// <summary>Creates the <see cref="QueuedCommand"/> to return to the application.</summary>
    /// <param name="hasEnded">Finds out whether the row's transaction has ended.</param>
    public QueuedCommand ToQueued(Func<CancellationToken, ValueTask<bool>> hasEnded)
    {
        ArgumentNullException.ThrowIfNull(hasEnded);
        return new(Id, new OutcomeWait(this, hasEnded));
    }
}
