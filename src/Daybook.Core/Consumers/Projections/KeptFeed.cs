using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>A partition's feed that passes over truncated records instead of failing.</summary>
internal sealed class KeptFeed(PartitionFeed feed) : IEventFeed
{
    public PartitionFeed Owned => feed;

    public PartitionId Partition => feed.Partition;

    public Epoch Epoch => feed.Epoch;

    public JournalOffset Head => feed.Head;

    public ValueTask<FeedBatch> ReadAsync(JournalOffset from, int maxRecords, CancellationToken cancellationToken = default) =>
        feed.ReadKeptAsync(from, maxRecords, cancellationToken);
}
