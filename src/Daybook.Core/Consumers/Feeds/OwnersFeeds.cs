using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Consumers;

/// <summary>The feeds for a process that has no access to the ledgers: the owners of the partitions read for it.</summary>
/// <param name="owners">Asks them.</param>
/// <param name="book">The id of the book.</param>
/// <param name="closing">Ends the waits of readers.</param>
internal sealed class OwnersFeeds(IPartitionClient owners, Guid book, BookClosing closing) : IFeedSource
{
    public PartitionMap Map => owners.Map;

    public BookClosing Closing => closing;

    /// <summary>A client has no budget. The owners limit each response.</summary>
    public MemoryAccount Memory { get; } = MemoryAccount.Unlimited();

    public ValueTask<Guid> BookAsync(CancellationToken cancellationToken) => new(book);

    public async ValueTask<long?> LastRemovalAsync(CancellationToken cancellationToken) =>
        await owners.QueryAsync(new LastRemovalRpc(default), cancellationToken).ConfigureAwait(false);

    public async ValueTask<MeasuredFeed> MeasureAsync(
        PartitionId partition, JournalOffset wanted, Func<RangeFilter?>? filter, CancellationToken cancellationToken)
    {
        var range = await owners.RecordedRangeAsync(partition, cancellationToken).ConfigureAwait(false);
        return new MeasuredFeed(partition, range.Start, range.End, (from, most, token) => filter is not null
            ? RangeFilter.ReadAsync(filter, now => ReadAsync(partition, from, most.Records, now, token))
            : ReadAsync(partition, from, most.Records, null, token));
    }

    /// <summary>An owner that has nothing new answers so after a while; it is asked again without a pause.</summary>
    private async ValueTask<FeedBatch> ReadAsync(
        PartitionId partition, JournalOffset from, int most, RangeFilter? filter, CancellationToken cancellationToken)
    {
        FeedBatch batch;
        do
            batch = await owners.QueryAsync(new FeedRpc(partition, from, most) { Filter = filter }, cancellationToken)
                .ConfigureAwait(false);
        while (batch.Next == from);
        return batch;
    }
}
