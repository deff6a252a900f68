using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Features;

namespace Daybook.Outboxes;

/// <summary>A serialized command that is about to be inserted into an outbox table. For outbox providers; not thread-safe.</summary>
[Experimental("DAYBOOK900")]
public sealed class OutboxDraft
{
    private readonly IBookHost _host;
    private readonly string _outbox;

    /// <summary>Validates and serializes a command for an outbox table, along with the caller's tenant, user and trace context.</summary>
    /// <exception cref="DaybookException">The book has no such outbox, or the command is invalid.</exception>
    public OutboxDraft(IDaybook book, string outbox, object command, CommandId? id, CommandOptions? options)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(outbox);
        ArgumentNullException.ThrowIfNull(command);
        var host = ((book as TenantBook)?.Host ?? ITenantHost.Behind(book)) as IBookHost ?? throw new DaybookException(
            ErrorCode.InvalidArgument, "The outbox needs an opened or injected book, or a wrapper that forwards its Streams.");
        var scope = (book as TenantBook)?.Scope ?? host.Ambient.DataScope;
        options = CallerDefaults.Fill(options);
        (_host, _outbox, Options) = (host, outbox, options);
        Id = id ?? new CommandId(Guid.CreateVersion7(Site.Clock.GetUtcNow()));
        Entry = OutboxBodies.Write(
            Site, command, scope.Qualify(Id), isIdGiven: id is not null, scope.IsNone ? options : TenantBook.OptionsIn(scope, options));
    }

    /// <summary>The outbox table that the command is written to.</summary>
    public IOutboxTable Table => Site.Table;

    /// <summary>The key of the command's row in the outbox table; null until the row is written.</summary>
    public string? Key { get; set; }

    /// <summary>
    /// Whether it is unknown if the transaction that inserts this outbox row committed, as after a lost connection. It may still commit.
    /// </summary>
    public bool IsInDoubt { get; set; }

    /// <summary>Whether the database transaction that inserts this command into the outbox is known to have committed.</summary>
    public bool HasCommitted { get; set; }

    /// <summary>Whether the database transaction that inserts this command into the outbox is known to have rolled back.</summary>
    public bool HasRolledBack { get; set; }

    /// <summary>
    /// The id under which this outbox command is recorded: the command's own id or, if it has a tenant, an id derived from both.
    /// </summary>
    public Guid RecordedId => Entry.Id;

    /// <summary>
    /// Whether the code that inserts this outbox row may prefix its key so that it sorts after earlier rows. Always false until
    /// <see cref="SealAsync"/> has completed.
    /// </summary>
    /// <remarks>It depends on the book's compatibility level: the oldest Daybook release that can open the book.</remarks>
    public bool AllowsKeyPrefix { get; private set; }

    /// <summary>It changes when the host starts or stops.</summary>
    internal OutboxSite Site => OutboxSite.Of(_host, _outbox);

    internal OutboxEntry Entry { get; }

    internal CommandId Id { get; }

    internal CommandOptions? Options { get; }

    /// <summary>
    /// Generates the key for the outbox row that follows the given row in the same database transaction. Pass null for the first row.
    /// </summary>
    public string KeyAfter(string? previous) =>
        previous is null ? OutboxKey.First(Site.Clock.GetUtcNow(), Site.Scheduler.NewId()) : OutboxKey.Next(previous);

    /// <summary>Returns the JSON to store in the command's outbox row, with personal data encrypted.</summary>
    public async Task<string> SealAsync(CancellationToken cancellationToken)
    {
        using var outside = OutcomeWait.OutsideTransaction(); // a key must not roll back with the application's transaction
        var entry = await Site.Sealing.SealAsync(Entry, cancellationToken).ConfigureAwait(false);
        AllowsKeyPrefix = entry.Book is not null;
        return entry.ToJson();
    }

    /// <summary>Logs a warning that the command was discarded without being saved to the outbox table.</summary>
    public void WarnUnsaved() => Site.WarnUnsaved(Entry);

    /// <summary>Returns whether another outbox command has the same type and serialized content as this one.</summary>
    public bool HasSameCommand(OutboxDraft other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Entry.Type == other.Entry.Type && Entry.Body.AsSpan().SequenceEqual(other.Entry.Body);
    }

    /// <summary>
    /// Tells the background task that sends outbox commands to look for this command's row. Call it when the row is committed, or soon will
    /// be. It does not block or throw.
    /// </summary>
    public void Announce() => Site.Announce(Key ?? "");

    /// <summary>Whether a commit that threw may have succeeded, as after a lost connection or a cancellation.</summary>
    public static bool MayHaveCommitted(Exception failure)
    {
        ArgumentNullException.ThrowIfNull(failure);
        return TransientErrors.Is(failure);
    }

    /// <summary>
    /// Sets <see cref="IsInDoubt"/> if the exception from a database commit, such as a lost connection, means that the outbox row may still
    /// have been saved.
    /// </summary>
    public void NoteFailure(Exception failure) => IsInDoubt |= MayHaveCommitted(failure);

    /// <summary>Creates the <see cref="QueuedCommand"/> with which the application can wait for this outbox command's outcome.</summary>
    /// <param name="hasEnded">Finds out whether the row's transaction has ended.</param>
    public QueuedCommand ToQueued(Func<CancellationToken, ValueTask<bool>> hasEnded)
    {
        ArgumentNullException.ThrowIfNull(hasEnded);
        return new(Id, new OutcomeWait(this, hasEnded));
    }
}
