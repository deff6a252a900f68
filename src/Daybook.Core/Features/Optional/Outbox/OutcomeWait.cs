using System.Transactions;
using Daybook.Core.Rpc;
using Daybook.Outboxes;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>
/// Finds out what became of a queued command. A row is deleted only after its outcome or dead letter is durable. So if the transaction has
/// ended, the row is gone, and the book has neither, the row was never committed.
/// </summary>
internal sealed class OutcomeWait(OutboxDraft draft, Func<CancellationToken, ValueTask<bool>> hasEnded)
{
    private const string StillQueued = "The command has not left the outbox yet; see the job 'outbox-relay'.";

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(500));

    private string _obstacle = "The database has not responded.";
    private WaitedReplies? _replies;
    private Outcome? _recorded; // while the row is still there

    private OutboxSite Site => draft.Site;

    private string Key => draft.Key ?? throw new DaybookException(ErrorCode.InvalidArgument,
        "The command has not been saved, so it will not be sent. Call SaveChangesAsync, and commit, before you wait for it.");

    public static TransactionScope? OutsideTransaction() =>
        Transaction.Current is null ? null : new(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);

    public async ValueTask<Outcome> RunAsync(CancellationToken cancellationToken)
    {
        using var outside = OutsideTransaction();
        var outcome = await FindAsync(awaitsHandler: false, cancellationToken).ConfigureAwait(false);
        return _replies is { } replies
            ? await replies.HoldAsync(replies.NamesFor(draft.Options), outcome, cancellationToken).ConfigureAwait(false)
            : outcome;
    }

    public async ValueTask<bool> DismissAsync(CancellationToken cancellationToken)
    {
        using var outside = OutsideTransaction();
        if (HasRejectionHandler()) // it may still leave a letter
            await FindAsync(awaitsHandler: true, cancellationToken).ConfigureAwait(false);
        var partitions = await Site.Host.PartitionsAsync(cancellationToken).ConfigureAwait(false);
        var drop = new DropLetterQuery(OutboxLetters.AddressOf(Key, draft.Entry, partitions.Map));
        return await LetterAsync(partitions, cancellationToken).ConfigureAwait(false) is not null
            && await partitions.QueryAsync(drop, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A handler in this process may need the connection that the caller holds.</summary>
    private bool HasRejectionHandler() => _recorded is Outcome.Conflict or Outcome.Rejected { Reason: not CloseIdQuery.Reason }
        && Site.Host is Book book
        && book.Features.Services.Find<RejectionHandlers>()?.Concern(book.Model, draft.Entry, FailedTimers.ReasonOf(_recorded)) == true;

    private async ValueTask<Outcome> FindAsync(bool awaitsHandler, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(Site.Options.RequestTimeout, Site.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            for (var attempts = 1; ; attempts++)
            {
                if (await TryFindAsync(Key, either.Token).ConfigureAwait(false) is { } outcome)
                    return draft.Entry.Scope().Local(outcome, draft.Id);
                if (!awaitsHandler && HasRejectionHandler())
                    return draft.Entry.Scope().Local(_recorded!, draft.Id);
                await Site.Scheduler.DelayAsync(s_pauses.After(attempts), Site.Clock, either.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_recorded is { } recorded)
                return draft.Entry.Scope().Local(recorded, draft.Id);
            return new Outcome.InDoubt(draft.Id, $"{_obstacle} Do not queue the command again under another id.");
        }
    }

    private async ValueTask<Outcome?> TryFindAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            var client = Site.Host is LocalBookHost waiting
                ? await waiting.StartBeforeHostAsync(cancellationToken).ConfigureAwait(false)
                : await Site.Host.ConnectedAsync(cancellationToken).ConfigureAwait(false);
            _replies = client.Replies;
            return Site.Local is { Standby.IsStandby: true } local
                ? await ReadStoreAsync(local, client, cancellationToken).ConfigureAwait(false)
                : await AskRelayAsync(client, key, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (TransientErrors.Is(e) && e is not DaybookException { Code: ErrorCode.Closed })
        {
            cancellationToken.ThrowIfCancellationRequested();
            _obstacle = ExceptionText.Of(e);
            return null;
        }
    }

    /// <summary>Only a command without an outcome depends on its transaction. The row may have committed just after the relay has looked
    /// for it, so the relay is asked again unless the command was accepted.</summary>
    private async ValueTask<Outcome?> AskRelayAsync(BookClient client, string key, CancellationToken cancellationToken)
    {
        var query = new RelayQuery(Site.Name, key, awaitsRow: true);
        var hasLeft = await client.Partitions.QueryAsync(query, cancellationToken).ConfigureAwait(false);
        _recorded ??= await OutboxTargets.RecordedAsync(client, draft.Entry, cancellationToken).ConfigureAwait(false);
        if (hasLeft && _recorded is Outcome.Accepted)
            return _recorded;
        if (hasLeft && _recorded is null && !await HasEndedAsync(cancellationToken).ConfigureAwait(false))
            return null;
        _obstacle = StillQueued;
        return hasLeft && await client.Partitions.QueryAsync(query, cancellationToken).ConfigureAwait(false)
            ? await ResultAsync(client, cancellationToken).ConfigureAwait(false)
            : null;
    }

    private async ValueTask<Outcome?> ReadStoreAsync(BookOutboxes local, BookClient client, CancellationToken cancellationToken)
    {
        if (!await HasEndedAsync(cancellationToken).ConfigureAwait(false)
            || await Site.Table.ContainsAsync(Key, cancellationToken).ConfigureAwait(false))
            return null;
        _obstacle = "This standby finds neither the command's row nor its outcome.";
        var outcome = await local.Standby.FindAsync(draft.Entry, cancellationToken).ConfigureAwait(false);
        if (outcome is null or Outcome.Rejected { Reason: CloseIdQuery.Reason }
            && await LetterAsync(client.Partitions, cancellationToken).ConfigureAwait(false) is { } letter)
            return OutcomeOf(letter);
        return outcome ?? (draft.HasRolledBack ? RolledBack() : null);
    }

    private async ValueTask<bool> HasEndedAsync(CancellationToken cancellationToken)
    {
        var isOver = await hasEnded(cancellationToken).ConfigureAwait(false);
        _obstacle = isOver ? StillQueued : "The command's transaction is still open. Commit it before you wait.";
        return isOver;
    }

    private Outcome.Rejected OutcomeOf(OutboxLetter letter) => letter.Entry.Failure is { } code
        ? throw new DaybookException(code, $"{letter.Error} It is kept as a dead letter of '{OutboxLetters.Reaction}'.")
        : new(new CommandId(draft.Entry.Id), letter.Entry.Rejection!, null);

    private Outcome.Rejected RolledBack() => new(draft.Id, "rolled-back", "The transaction that queued the command did not commit.");

    private async ValueTask<Outcome?> ResultAsync(BookClient client, CancellationToken cancellationToken)
    {
        var outcome = await OutboxTargets.RecordedAsync(client, draft.Entry, cancellationToken).ConfigureAwait(false);
        var hadLetter = outcome is Outcome.Rejected { Reason: CloseIdQuery.Reason };
        if (outcome is not null && !hadLetter)
            return outcome;
        // The letter is read first, because a replay removes it after its command was accepted.
        var letter = await LetterAsync(client.Partitions, cancellationToken).ConfigureAwait(false);
        if (hadLetter && await OutboxTargets.ReplayedAsync(client, draft.Entry, cancellationToken).ConfigureAwait(false) is { } replayed)
            return replayed;
        if (letter is not null)
            return OutcomeOf(letter);
        if (hadLetter)
            return new Outcome.Rejected(draft.Id, "discarded", "The command was not accepted, and its dead letter was dropped.");
        if (draft.Entry.IsIdGiven
            && await OutboxTargets.OutcomeOfAsync(client, draft.Entry, cancellationToken).ConfigureAwait(false) is not null)
            return new Outcome.InDoubt(draft.Id,
                "Another command has this id, and this one rolled back or was discarded. OutcomeOfAsync returns what is recorded.");
        return await WithoutTraceAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<Outcome?> WithoutTraceAsync(CancellationToken cancellationToken) =>
        (await Site.Table.ContainsAsync(Key, cancellationToken).ConfigureAwait(false), draft.IsInDoubt) switch
        {
            (false, false) when draft.HasCommitted => new Outcome.Rejected(draft.Id, "discarded",
                "The transaction committed, but the command's row was deleted, or a savepoint undid the row."),
            (false, false) => RolledBack(),
            (false, true) => new Outcome.InDoubt(draft.Id, "The command's transaction has not committed so far, but it still may."),
            (true, true) => null,
            (true, false) => throw new DaybookException(ErrorCode.InvalidArgument,
                $"The relay does not see the committed row '{Key}'. Give the outbox '{Site.Name}' the same database in all processes."),
        };

    /// <summary>After a rollback to a savepoint, another command may have the key.</summary>
    private async ValueTask<OutboxLetter?> LetterAsync(IPartitionClient partitions, CancellationToken cancellationToken)
    {
        var address = OutboxLetters.AddressOf(Key, draft.Entry, partitions.Map);
        var letter = Site.Local is { Standby.IsStandby: true } local
            ? await local.Letters.FindAsync(address, cancellationToken).ConfigureAwait(false)
            : await partitions.QueryAsync(new FindLetterQuery(Site.Name, address), cancellationToken).ConfigureAwait(false);
        return letter?.Entry.Id == draft.Entry.Id ? letter : null;
    }
}
