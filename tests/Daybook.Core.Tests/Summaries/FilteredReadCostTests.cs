using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Servers;
using Xunit.Abstractions;
using static Daybook.Core.Tests.Summaries.SummaryBed;

namespace Daybook.Core.Tests.Summaries;

/// <summary>With default options, a reader of 0.01 % of the events reads at most 2 % of the journals' bytes.</summary>
public sealed class FilteredReadCostTests(ITestOutputHelper output)
{
    private const int Bursts = 2, InBurst = 5, Rare = Bursts * InBurst;

    private readonly SummaryBed _bed = new();

    [Fact]
    public async Task Every_kind_of_reader_skips_to_a_rare_category_or_type()
    {
        await using (var book = await _bed.OpenAsync())
        {
            for (var burst = 0; burst < Bursts; burst++)
            {
                await SellAsync(book, 40_000);
                await Task.WhenAll(Enumerable.Range(0, InBurst).Select(i => AppendAsync(book, $"refund/{burst}-{i}", OldRefundType)));
            }
            await SellAsync(book, 20_000);
            await ExpectCheapAsync("just written", book.Streams.ReadAllAsync(filter: Refunds));
        }
        await using (var tool = BookOperations.Of(new StoredBook(_bed.Ledgers, _bed.Records), null, _ => default))
        {
            var found = (await tool.OpenEventsAsync(withCopies: false, ("refund/", null), default)).Where(each => each.Type != SoldType);
            await ExpectCheapAsync("the tool", found);
        }
        await using var reopened = await _bed.OpenAsync();
        var (streams, client) = (reopened.Streams, LoopbackNetwork.ClientOf(reopened).Streams);
        await ExpectCheapAsync("reopened", streams.ReadAllAsync(filter: Refunds));
        await ExpectCheapAsync("a later version of the type", streams.ReadAllAsync(filter: new() { Types = [RefundType] }));
        await ExpectCheapAsync("by transaction", streams.ReadTransactionsAsync(filter: Refunds));
        await ExpectCheapAsync("a client", client.ReadAllAsync(filter: Refunds));
        await ExpectCheapAsync("a client, by transaction", client.ReadTransactionsAsync(filter: Refunds));
        await ExpectCheapAsync("a subscription", streams.SubscribeAsync(filter: Refunds).Take(Rare));
        await ExpectCheapAsync("a named subscription", streams.SubscribeAsync("refunds", Refunds).Take(Rare).Select(each => each.Recorded));
    }

    [Fact]
    public async Task Rare_tenant_is_found_among_thousands_and_readers_of_a_category_do_not_pay_for_them()
    {
        await using (var book = await _bed.OpenAsync(partitions: 2))
        {
            var tenants = Enumerable.Range(0, 5000).Select(i => book.ForTenant($"t{i}")).ToList();
            await SellAsync(book, 15_000, through: i => tenants[i % tenants.Count]);
            await Task.WhenAll(Enumerable.Range(0, Rare).Select(i => AppendAsync(book.ForTenant("north"), $"refund/{i}", RefundType)));
            await SellAsync(book, 15_000, through: i => tenants[i % tenants.Count]);
        }
        await using var reopened = await _bed.OpenAsync(partitions: 2);

        var ofTenant = await ExpectCheapAsync("a tenant", reopened.ForTenant("north").Streams.ReadAllAsync());
        var ofCategory = await ExpectCheapAsync("a category", reopened.Streams.ReadAllAsync(filter: Refunds));

        Assert.InRange(ofTenant - ofCategory, 0.005, 0.02);
    }

    [Fact]
    public async Task New_projections_that_declare_their_events_skip_the_others()
    {
        await using (var book = await _bed.OpenAsync(partitions: 1))
        {
            await SellAsync(book, 15_000);
            await Task.WhenAll(Enumerable.Range(0, Rare).Select(i => AppendAsync(book, $"refund/{i}", OldRefundType)));
            await SellAsync(book, 15_000);
            await book.Node.PrepareToStopAsync(default); // takes a recovery point, so that the next opening replays nothing
        }
        _bed.Ledgers.TakeRead();
        await (await _bed.OpenAsync(partitions: 1)).DisposeAsync();
        var opening = _bed.Ledgers.TakeRead();

        await using var reopened = await _bed.Builder(partitions: 1).UseProjectionSink(_ => new(new MemoryProjections()))
            .AddProjection<ByCategory, First>().AddProjection<ByType, Second>().OpenAsync();
        await Wait.UntilAsync(() => reopened.Projections.Status is [{ Lag: 0, Checkpoint.Value: > 0 }, { Lag: 0, Checkpoint.Value: > 0 }],
            "both are built");

        var share = (double)(_bed.Ledgers.TakeRead() - opening) / await _bed.JournalBytesAsync();
        output.WriteLine($"two projections: {share:P2}");
        Assert.InRange(share, 0, 0.02);
        Assert.Equal(Rare, (await reopened.ReadModel<First>().GetAsync("all"))?.Events);
        Assert.Equal(Rare, (await reopened.ReadModel<Second>().GetAsync("all"))?.Events);
    }

    private async Task<double> ExpectCheapAsync<T>(string reader, IAsyncEnumerable<T> read)
    {
        var share = await _bed.ShareAsync(Rare, read);
        output.WriteLine($"{reader}: {share:P2} of {await _bed.JournalBytesAsync():N0} bytes");
        Assert.True(share <= 0.02, $"{reader}: read {share:P2} of the journals");
        return share;
    }

    public sealed record First(int Events);

    public sealed record Second(int Events);

    [Projection("by_category", Categories = ["refund", "other"])]
    public sealed class ByCategory : IDocumentProjection<First>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public First? Apply(string key, First? document, ProjectedEvent projected) => new((document?.Events ?? 0) + 1);
    }

    [Projection("by_type", Types = [RefundType], Order = ProjectionOrder.ByCommand)]
    public sealed class ByType : IDocumentProjection<Second>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Second? Apply(string key, Second? document, ProjectedEvent projected) => new((document?.Events ?? 0) + 1);
    }
}
