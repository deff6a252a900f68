using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>
/// Divides one partition's records at a command of the book's order. A command's place is that of the record that decides it, so the
/// commit of an earlier command can follow the records of later ones. Records without a number, and commits whose decision was
/// truncated, keep their own place, as they do when they are delivered.
/// </summary>
/// <param name="feed">The partition.</param>
/// <param name="owners">Reaches the coordinators of its transactions.</param>
/// <param name="copiedEnd">The end of the records that a repartitioning has placed. Those of a command are adjacent in the order.</param>
internal sealed class CommandCut(PartitionFeed feed, IPartitionClient owners, JournalOffset copiedEnd)
{
    private const int RecordsAtOnce = 512;

    /// <summary>The place of the command that a record belongs to.</summary>
    public async Task<OrderKey> CommandOfAsync(OrderKey record, CancellationToken cancellationToken)
    {
        var offset = record.Record.Offset;
        await foreach (var (step, _) in ReadAsync(offset, offset.Plus(1), cancellationToken).ConfigureAwait(false))
            return await StartOfAsync(step, cancellationToken).ConfigureAwait(false) ?? record;
        return record;
    }

    /// <summary>The least result of all partitions is the place of the first command with a time or a later one.</summary>
    /// <returns>Null if this partition has no such command from the offset on.</returns>
    public async Task<OrderKey?> FirstSinceAsync(DateTimeOffset time, JournalOffset from, CancellationToken cancellationToken)
    {
        await foreach (var (step, stored) in ReadAsync(from, feed.Head, cancellationToken).ConfigureAwait(false))
        {
            if (TimeOf(stored) >= time)
                return await StartOfAsync(step, cancellationToken).ConfigureAwait(false) ?? KeyOf(step);
        }
        return null;

        DateTimeOffset? TimeOf(JournalStep? stored) => stored switch
        {
            { Events: [var first, ..] } => first.Metadata.Time,
            { Participants.Length: > 0 } when !IsCopied(stored) => stored.Time,
            _ => null,
        };
    }

    /// <summary>Finds the records of a command and of all later ones, in a range of offsets.</summary>
    /// <returns>The first record that does not precede the command, or the end; and the later ones that commit earlier commands.</returns>
    public async Task<(JournalOffset First, HashSet<JournalOffset> Earlier)> CutAsync(
        OrderKey command, JournalOffset from, JournalOffset end, CancellationToken cancellationToken)
    {
        JournalOffset? first = null;
        var doubtful = new List<JournalStep>();
        await foreach (var (step, stored) in ReadAsync(from, end, cancellationToken).ConfigureAwait(false))
        {
            first ??= RewindStart.Precedes(KeyOf(step), command) ? null : step.Position.Offset;
            var isPreparedLater = stored?.Sequence > command.Sequence; // a decision follows its prepared records
            if (first is not null && !isPreparedLater && IsDecidedElsewhere(step))
                doubtful.Add(step with { Events = [] });
        }
        var earlier = new HashSet<JournalOffset>();
        foreach (var commits in doubtful.GroupBy(each => each.Transaction.Coordinator))
        {
            var decisions = await AskAsync(commits.Key, [.. commits], cancellationToken).ConfigureAwait(false);
            earlier.UnionWith(commits.Where((_, i) => decisions[i] is { } decided && RewindStart.Precedes(decided, command))
                .Select(each => each.Position.Offset));
        }
        return (first ?? end, earlier);
    }

    private static OrderKey KeyOf(JournalStep step) => new(step.Sequence, step.Position);

    private bool IsCopied(JournalStep step) => step.Position.Offset < copiedEnd;

    private bool IsDecidedElsewhere(JournalStep step) =>
        step is { Kind: TransactionStep.Committed, Number.IsStored: true } && !IsCopied(step);

    /// <returns>The place of a record's command; null if it is the record's own.</returns>
    private async Task<OrderKey?> StartOfAsync(JournalStep step, CancellationToken cancellationToken)
    {
        if (IsDecidedElsewhere(step))
            return (await AskAsync(step.Transaction.Coordinator, [step], cancellationToken).ConfigureAwait(false))[0];
        if (!IsCopied(step) || !step.Number.IsStored || step.Kind == TransactionStep.None)
            return null;
        var parts = new List<OrderKey?>();
        foreach (var partition in owners.Map.All)
            parts.AddRange(await AskAsync(partition, [step], cancellationToken).ConfigureAwait(false));
        return RewindStart.Least(parts);
    }

    private async Task<OrderKey?[]> AskAsync(PartitionId partition, JournalStep[] steps, CancellationToken cancellationToken)
    {
        var query = new DecisionsQuery(partition, [.. steps.Select(each => each.Transaction)], steps[^1].Number, IsCopied(steps[0]));
        return await owners.QueryAsync(query, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The records that commit a command, each with the one that stores its events; null if that is before the range.</summary>
    private async IAsyncEnumerable<(JournalStep Step, JournalStep? Stored)> ReadAsync(
        JournalOffset from, JournalOffset end, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var prepared = new Dictionary<TransactionId, JournalStep>();
        while (from < end)
        {
            var batch = await feed.ReadStepsAsync(from, RecordsAtOnce, null, cancellationToken).ConfigureAwait(false);
            foreach (var step in batch.Steps.TakeWhile(each => each.Position.Offset < end))
            {
                if (step.Kind == TransactionStep.Prepared)
                    prepared[step.Transaction] = step;
                else if (step.Kind == TransactionStep.Aborted)
                    prepared.Remove(step.Transaction);
                else if (step.Kind != TransactionStep.Committed)
                    yield return (step, step);
                else if (prepared.Remove(step.Transaction, out var stored))
                    yield return (step with { Time = stored.Time }, stored);
                else
                    yield return (step, null);
            }
            from = batch.Next;
        }
    }
}
