namespace Daybook.Core.Consumers;

/// <summary>Keeps the waits of a merge for other threads, each with the time at which it began.</summary>
internal sealed class StallWatch(StepFetcher fetcher, int partitions, TimeProvider time)
{
    /// <summary>The merge waits for a moment in every transaction, and for every bound.</summary>
    public static readonly TimeSpan Usual = TimeSpan.FromSeconds(2);

    private volatile Dictionary<MergeWait, DateTimeOffset> _waits = [];

    /// <summary>The longest wait; null if there is none.</summary>
    public TransactionWait? Stall
    {
        get
        {
            var waits = _waits.Where(each => !IsRoutine(each.Key, each.Value)).OrderBy(each => each.Value)
                .ThenBy(each => each.Key.Pending is not null).ThenBy(each => each.Key.IsInDoubt);
            if (waits.Select(each => Of(each.Key, each.Value)).FirstOrDefault() is { } longest)
                return longest;
            return (from partition in Enumerable.Range(0, partitions).Select(i => new PartitionId(i))
                let failure = fetcher.FailureOf(partition)
                where failure is not null
                select new TransactionWait(partition, failure.Since, $"Partition {partition} cannot be read: {failure.Error.Message}"))
                .FirstOrDefault();
        }
    }

    public void Note(TransactionMerge merge)
    {
        var (before, now, waits) = (_waits, time.GetUtcNow(), new Dictionary<MergeWait, DateTimeOffset>());
        foreach (var wait in merge.Waits())
            waits[wait] = before.GetValueOrDefault(wait, now);
        _waits = waits;
    }

    private bool IsRoutine(MergeWait wait, DateTimeOffset since) =>
        wait.Pending is not null && fetcher.FailureOf(wait.Partition) is null && time.GetUtcNow() - since <= Usual;

    private TransactionWait Of(MergeWait wait, DateTimeOffset since) => new(wait.Partition, since,
        (wait.Pending is not null ? $"The next event is waiting for earlier ones from partition {wait.Partition}" : wait.IsInDoubt
            ? $"Transaction {wait.Transaction} is in doubt: no decision has come from partition {wait.Partition}"
            : $"Transaction {wait.Transaction} is waiting for its record in partition {wait.Partition}")
        + (fetcher.FailureOf(wait.Partition) is { } failure ? $", which cannot be read: {failure.Error.Message}" : "."));
}
