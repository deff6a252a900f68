using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.AsOf;

public sealed class ConcurrentSnapshotTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Snapshot_between_the_reads_of_two_streams_hides_no_transfer(int secondsPerTransfer)
    {
        await using var dated = new DatedBook { Limits = limits => limits with { SnapshotEvery = 5 } };
        await dated.OpenAsync();
        await dated.FundAsync("ann");
        await dated.FundAsync("bob");
        var (client, now) = (dated.Book.Client, AsOfPoint.At(DateTimeOffset.MaxValue, dated.Now));
        StreamId[] streams = [new("wallet/ann"), new("wallet/bob")];

        for (var transfers = 1; transfers <= 12; transfers++)
        {
            var early = await FoldAsync(0, now);
            for (var i = 0; i < transfers; i++)
            {
                dated.Now += TimeSpan.FromSeconds(secondsPerTransfer);
                await dated.AcceptAsync(new Move("ann", "bob", 1));
            }
            var cut = new AsOfCut(2, (i, point) => i == 0 && point.Version is null ? new(early) : FoldAsync(i, point), ListAsync);

            Assert.Equal([early.Version, early.Version], (await cut.ReadAsync(now)).Select(past => past.Version));
        }

        ValueTask<PastState> FoldAsync(int i, AsOfPoint point) => client.Partitions.QueryAsync(
            new AsOfRpc(client.Partitions.Map.Of(streams[i]), streams[i], client.Models.Now.KnownAggregateOf(streams[i]), point), default);

        ValueTask<List<DatedRecord>> ListAsync(int i, AsOfPoint point) =>
            client.Partitions.QueryAsync(new DatedRecordsRpc(client.Partitions.Map.Of(streams[i]), streams[i], point), default);
    }
}
