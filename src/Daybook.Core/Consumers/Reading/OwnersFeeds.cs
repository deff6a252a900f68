using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Consumers;

/// <summary>The feeds for a process that has no access to the ledgers: the owners of the partitions read for it.</summary>
/// <param name="owners">Asks them.</param>
/// <param name="book">The id of the book.</param>
/// <param name="closing">Ends the waits of readers.</param>
internal sealed class OwnersFeeds(IPartitionClient owners, Guid book, BookClosing closing) : IFeedSource
{
    public int Partitions => owners.Map.Count;

    public BookClosing Closing => closing;

    public ValueTask<Guid> BookAsync(CancellationToken cancellationToken) => new(book);

    public async ValueTask<MeasuredFeed> MeasureAsync(PartitionId partition, JournalOffset wanted, CancellationToken cancellationToken)
    {
        var range = await owners.RangeAsync(partition, cancellationToken).ConfigureAwait(false);
        return new MeasuredFeed(partition, range.Start, range.End, (from, most, token) => ReadAsync(partition, from, most, token));
    }

    /// <summary>An owner that has nothing new answers so after a while; it is asked again without a pause.</summary>
    private async ValueTask<FeedBatch> ReadAsync(PartitionId partition, JournalOffset from, int most, CancellationToken cancellationToken)
    {
        FeedBatch batch;
        do
            batch = await owners.ReadFeedAsync(partition, from, most, cancellationToken).ConfigureAwait(false);
        while (batch.Next == from);
        return batch;
    }
}
