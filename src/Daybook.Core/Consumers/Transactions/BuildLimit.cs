using Daybook.Core.Consumers;
using Daybook.Core.Log;

namespace Daybook.Projections;

/// <summary>How far a build with its own <see cref="ProjectionBuild.Feed"/> may read each journal. It finds out by giving the build a feed
/// that has no end and no events.</summary>
internal sealed class BuildLimit(Func<IEventFeed, IEventFeed> bound, IEnumerable<PartitionId> partitions, Epoch epoch)
{
    private readonly IEventFeed[] _feeds = [.. partitions.Select(partition => bound(new EndlessFeed(partition, epoch)))];

    /// <summary>The first offset that must not be read now.</summary>
    public JournalOffset Of(PartitionId partition) => _feeds[partition.Value].Head;

    /// <summary>Reads a journal up to the limit, which may lie inside an entry. At the limit, it waits.</summary>
    public async ValueTask<StepBatch> ReadAsync(
        IStepSource journals, PartitionId partition, JournalOffset from, ReadLimit size, CancellationToken cancellationToken)
    {
        var end = (await _feeds[partition.Value].ReadAsync(from, size.Records, cancellationToken).ConfigureAwait(false)).Next;
        var batch = await journals.ReadAsync(partition, from, size, filter: null, cancellationToken).ConfigureAwait(false);
        return batch.Next <= end ? batch : new StepBatch(end, [.. batch.Steps.Where(step => step.Position.Offset < end)]);
    }

    private sealed record EndlessFeed(PartitionId Partition, Epoch Epoch) : IEventFeed
    {
        public JournalOffset Head => new(long.MaxValue);

        public ValueTask<FeedBatch> ReadAsync(JournalOffset from, int maxRecords, CancellationToken cancellationToken = default) =>
            new(new FeedBatch(from, Head, []));
    }
}
