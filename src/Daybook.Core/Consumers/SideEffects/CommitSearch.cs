using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>Finds the record that commits a transaction in a participant's journal. Searches come in the order of the decisions, and a
/// commit follows its decision closely, so it keeps its place between them. Thread-safe.</summary>
internal sealed class CommitSearch(EffectRun run, PartitionFeed feed, IPartitionClient owners)
{
    private const int RecordsAtOnce = 256;

    private readonly AsyncLock _turn = new(run.Context.Scheduler);

    /// <summary>All commits before <see cref="_cursor"/> whose numbers exceed <see cref="_after"/>, in order.</summary>
    private readonly Queue<JournalStep> _commits = [];
    private SequenceNumber _after;
    private JournalOffset _cursor;

    /// <summary>Waits until the transaction is resolved.</summary>
    /// <returns>The commits of its coordinator's transactions since the decision, ending with its own; none if that was truncated.
    /// </returns>
    public async ValueTask<JournalOffset[]> FindAsync(BranchCall call, CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (call.Decided < _after) // a coordinator has started again
        {
            _commits.Clear();
            _cursor = default;
        }
        _after = call.Decided;
        while (_commits.TryPeek(out var oldest) && oldest.Number <= _after)
            _commits.Dequeue();
        var found = _commits.FirstOrDefault(commit => commit.Transaction == call.Transaction)
            ?? await ReadAsync(call.Transaction, cancellationToken).ConfigureAwait(false);
        return
        [
            .. _commits.TakeWhile(commit => commit.Position.Offset <= found?.Position.Offset)
                .Where(commit => commit.Transaction.Coordinator == call.Transaction.Coordinator).Select(commit => commit.Position.Offset),
        ];
    }

    private async ValueTask<JournalStep?> ReadAsync(TransactionId transaction, CancellationToken cancellationToken)
    {
        await SkipAsync(cancellationToken).ConfigureAwait(false);
        JournalOffset? resolvedBy = null;
        JournalStep? found = null;
        while (found is null)
        {
            if (resolvedBy is null && _cursor >= feed.Head)
                resolvedBy = await owners.QueryAsync(new ResolutionRpc(feed.Partition, transaction), cancellationToken)
                    .ConfigureAwait(false);
            if (_cursor > resolvedBy)
                return null;
            var batch = await feed.ReadStepsAsync(_cursor, RecordsAtOnce, null, cancellationToken).ConfigureAwait(false);
            foreach (var commit in batch.Steps.Where(step => step.Kind == TransactionStep.Committed && step.Number > _after))
            {
                _commits.Enqueue(commit);
                if (commit.Transaction == transaction)
                    found = commit;
            }
            _cursor = batch.Next;
        }
        return found;
    }

    /// <summary>Skips records that precede the decision. It probes backwards from the reaction's checkpoint, which is usually close.
    /// </summary>
    private async ValueTask SkipAsync(CancellationToken cancellationToken)
    {
        if (_cursor < feed.Start)
            _cursor = feed.Start;
        var checkpoint = run.Progress.Checkpoint;
        for (var back = 1L; checkpoint.Value - back - _cursor.Value > RecordsAtOnce; back *= 2)
        {
            if (await feed.NumberAtAsync(checkpoint.Plus(-back), cancellationToken).ConfigureAwait(false) <= _after)
                _cursor = checkpoint.Plus(-back);
        }
    }
}
