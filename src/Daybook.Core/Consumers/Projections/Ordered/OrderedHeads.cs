using Daybook.Core.Log;

namespace Daybook.Projections;

/// <summary>
/// The ends of the journals as one ordered runner knows them. For a partition of another process, that is the last measurement.
/// </summary>
/// <param name="source">The journals.</param>
/// <param name="limit">How far the build may read; null for no limit.</param>
internal sealed class OrderedHeads(OrderedSource source, BuildLimit? limit)
{
    private volatile FeedRange[] _measured = [.. Enumerable.Repeat(new FeedRange(default, default), source.Count)];

    /// <summary>The partitions that the runner leaves out. They count as empty.</summary>
    public IReadOnlyCollection<PartitionId> Parked { get; set; } = [];

    /// <summary>Whether only a measurement shows how far some journal has grown.</summary>
    public bool AreRemote => source.IsSpread && source.Stored is null && source.Partitions.Any(each => source.HeadOf(each) is null);

    public JournalOffset Of(PartitionId partition) => Limited(partition, EndOf(partition));

    /// <summary>The end of a journal, even if it is parked or limited.</summary>
    public JournalOffset EndOf(PartitionId partition) => source.HeadOf(partition) ?? Measured(partition).End;

    /// <summary>The ends of all journals, by partition.</summary>
    public JournalOffset[] Now() => [.. source.Partitions.Select(Of)];

    /// <summary>The records of a journal at the last measurement, regardless of the limit.</summary>
    public FeedRange Measured(PartitionId partition) => _measured[partition.Value];

    /// <summary>How many records are known to follow a checkpoint.</summary>
    public long Behind(OrderedCheckpoint at) => source.Partitions.Sum(partition => Math.Max(0, Of(partition).Value - at[partition].Value));

    /// <summary>Whether a checkpoint has reached the last measurement on every partition.</summary>
    public bool AreReachedBy(OrderedCheckpoint at) => source.Partitions.All(each => at[each] >= Limited(each, Measured(each).End));

    public async ValueTask MeasureAsync(CancellationToken cancellationToken) => _measured =
        await Task.WhenAll(source.Partitions.Select(each => source.MeasureAsync(each, cancellationToken))).ConfigureAwait(false);

    /// <summary>Takes the ends from the polls of other processes, which costs no request.</summary>
    /// <returns>False if only a measurement can show them.</returns>
    public bool TryRefresh()
    {
        if (limit is not null || source.Polled is not { } polled)
            return false;
        _measured = [.. source.Partitions.Select(each => new FeedRange(Measured(each).Start, Later(each, polled.HeadOf(each))))];
        return true;
    }

    private JournalOffset Later(PartitionId partition, JournalOffset head) =>
        head > Measured(partition).End ? head : Measured(partition).End;

    private JournalOffset Limited(PartitionId partition, JournalOffset head) =>
        Parked.Contains(partition) ? default : limit?.Of(partition) is { } end && end < head ? end : head;
}
