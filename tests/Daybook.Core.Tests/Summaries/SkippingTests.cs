using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Reading;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Subjects;
using static Daybook.Core.Tests.Summaries.SummaryBed;

namespace Daybook.Core.Tests.Summaries;

/// <summary>Events that a summary could miss, because the range that shows them does not name what the reader asks for.</summary>
public sealed class SkippingTests
{
    private readonly SummaryBed _bed = new();

    [Theory]
    [InlineData(3)]
    [InlineData(150)]
    public async Task Prepared_events_are_found_at_their_commit_however_late_it_comes(int preparedBetween)
    {
        var held = new HeldMessages<DecisionMessage>();
        await using var book = await _bed.Builder(Tiny, 2, seams => seams with { Transport = _ => held }).OpenAsync();
        var (from, to) = (WalletsIn(0).Take(preparedBetween + 1).ToList(), WalletsIn(1).Take(preparedBetween + 1).ToList());
        foreach (var wallet in from.Concat(to))
            await book.Send(new Open(wallet, 100));
        foreach (var (one, other) in from.Zip(to))
            Assert.IsType<Outcome.Accepted>(await book.Send(new Move(one, other, 0)));
        await SellAsync(book, 20, clients: 1);
        held.Release();
        foreach (var wallet in to)
            await book.AmountOf(wallet);
        await SellAsync(book, 20, clients: 1);

        var changes = new EventFilter { Types = ["test.changed"] };
        Assert.Equal(2 * from.Count, await book.Streams.ReadAllAsync(filter: changes).CountAsync());
        var transactions = await book.Streams.ReadTransactionsAsync(filter: changes).ToListAsync();
        Assert.Equal(Enumerable.Repeat(2, from.Count), transactions.Select(each => each.Events.Count));
    }

    [Fact]
    public async Task Tagged_event_is_found_by_the_category_of_each_tag()
    {
        await using (var book = await _bed.Builder(Tiny).AddHandlers(typeof(Stocking)).OpenAsync())
        {
            for (var i = 0; i < 10; i++)
            {
                await book.Send(new Put($"i{i}", $"b{i}"));
                await SellAsync(book, 20, clients: 1);
            }
            Assert.Equal(10, await book.Streams.ReadAllAsync(filter: new() { Category = "item" }).CountAsync());
            Assert.Equal(10, await book.Streams.ReadAllAsync(filter: new() { Category = "bin" }).CountAsync());
        }
        await using (var tool = BookOperations.Of(new StoredBook(_bed.Ledgers, _bed.Records), null, _ => default))
        {
            var found = await tool.OpenEventsAsync(withCopies: false, ("bin/", null), default);
            Assert.Equal(10, await found.CountAsync(each => each.Type != SoldType));
        }

        Assert.Equal(10, await CountWithAsync<InBins>(_bed.Builder(Tiny).AddHandlers(typeof(Stocking))));
    }

    [Fact]
    public async Task Forgetting_reaches_its_tenant_and_every_projection_whatever_they_select()
    {
        var keys = new MemorySubjectKeyStore();
        await using (var book = await _bed.Builder(Tiny, 1).UseSubjectKeys(keys).OpenAsync())
        {
            await SellAsync(book, 20, clients: 1);
            await book.ForTenant("north").PersonalData.ForgetAsync(new StreamId("customer/17"));
            await SellAsync(book, 20, clients: 1);

            var notice = Assert.Single(await book.ForTenant("north").Streams.ReadAllAsync().ToListAsync());
            Assert.Equal("customer/17", Assert.IsType<DataSubjectForgotten>(notice.Deserialize()).Subject);
        }

        Assert.Equal(1, await CountWithAsync<InBins>(_bed.Builder(Tiny, 1).UseSubjectKeys(keys), tenant: "north"));
    }

    [Fact]
    public async Task Entry_with_more_names_than_a_range_lists_is_read()
    {
        await using var book = await _bed.OpenAsync(Tiny, partitions: 1);
        EventData[] events = [.. Enumerable.Range(0, 1100).Select(i => new EventData($"kind.{i}", default))];
        await book.Streams.AppendAsync(new StreamId("raw/1"), ExpectedVersion.Any, events, Books.NewId());
        await SellAsync(book, 10, clients: 1);

        Assert.Equal(1, await book.Streams.ReadAllAsync(filter: new() { Types = ["kind.1099"] }).CountAsync());
    }

    [Fact]
    public async Task Reader_resumes_from_each_of_its_positions_and_a_skipped_range_advances_it()
    {
        await using var book = await _bed.OpenAsync(Tiny, partitions: 1);
        await MixAsync(book, 6);
        await SellAsync(book, 50, clients: 1);

        foreach (var (index, each) in (await book.Streams.ReadAllAsync(filter: Refunds).ToListAsync()).Index())
            Assert.Equal(5 - index, await book.Streams.ReadAllAsync(each.Checkpoint, Refunds).CountAsync());
        var nothing = RangeFilter.OfPrefix("other/", null);
        var feed = book.OwnerOf(default).Feed;
        var batch = await feed.ReadFilteredAsync(default, 1, nothing, default);
        Assert.Equal((0, true), (batch.Events.Count, batch.Next.Value > 100));
    }

    [Fact]
    public async Task Feed_with_an_old_manifest_follows_merges_and_finds_an_offset_in_a_ledger_that_it_does_not_know()
    {
        var seams = new BookSeams { Limits = limits => limits with { Summaries = Tiny, LedgerBytes = 30_000 } };
        await using var book = await _bed.Builder(null, 1, _ => seams).OpenAsync();
        await MixAsync(book, 5);
        await CoveredAsync(book);
        var (early, late) = (await OpenFeedAsync(), await OpenFeedAsync());
        await MixAsync(book, 60);
        await CoveredAsync(book);
        var (head, refunds) = (book.OwnerOf(default).Feed.Head, 0);

        _bed.Ledgers.TakeRead();
        for (var next = default(JournalOffset); next < head;)
        {
            var batch = await early.ReadAsync(next, 100, withCopies: false, RangeFilter.OfPrefix("refund/", null), default);
            (next, refunds) = (batch.Next, refunds + batch.Events.Count(each => each.Type == RefundType));
        }

        Assert.Equal(65, refunds);
        Assert.InRange(_bed.Ledgers.TakeRead(), 1, await _bed.JournalBytesAsync() / 2);
        Assert.Equal(head, (await late.ReadAsync(head.Plus(-1), 1)).Next);
    }

    [Fact]
    public async Task Projection_that_declares_what_no_event_can_have_fails_the_start()
    {
        Assert.Contains("'test.refund'", await RefusalAsync<Misspelled>(), StringComparison.Ordinal);
        Assert.Contains("invalid Categories", await RefusalAsync<WithSlash>(), StringComparison.Ordinal);
        Assert.Contains("invalid Types", await RefusalAsync<WithoutTypes>(), StringComparison.Ordinal);
    }

    private static IEnumerable<string> WalletsIn(int partition) => Enumerable.Range(0, 1000).Select(i => $"w{i}")
        .Where(key => new PartitionMap(2).Of(StreamId.For("wallet", key)).Value == partition);

    private static async Task<int?> CountWithAsync<TProjection>(DaybookBuilder builder, string? tenant = null)
        where TProjection : Counter
    {
        await using var book = await builder.UseProjectionSink(_ => new(new MemoryProjections())).AddProjection<TProjection, Counted>()
            .OpenAsync();
        await Wait.UntilAsync(
            () => book.Projections.Status.Count(each => each is { State: ProjectionState.Running, Lag: 0 }) == book.Partitions.Count,
            "it is built");
        return (await (tenant is null ? book.ReadModel<Counted>() : book.ForTenant(tenant).ReadModel<Counted>()).GetAsync("all"))?.Events;
    }

    private static async Task<string> RefusalAsync<TProjection>()
        where TProjection : Counter
    {
        var refusal = await Assert.ThrowsAsync<DaybookException>(() => CountWithAsync<TProjection>(new SummaryBed().Builder()));
        Assert.Equal(ErrorCode.InvalidArgument, refusal.Code);
        return refusal.Message;
    }

    private ValueTask<LedgerFeed> OpenFeedAsync() =>
        LedgerFeed.OpenAsync(default, _bed.Ledgers, _bed.Records, Scheduler.ThreadPool, TimeProvider.System, default);

    [EventType("test.put")]
    public sealed record WasPut([Tag] string Item, [Tag] string Bin);

    public sealed record Item
    {
        public static Item Create(WasPut e) => new();
    }

    public sealed record Bin
    {
        public static Bin Create(WasPut e) => new();
    }

    public sealed record Put(string Item, string Bin);

    public static class Stocking
    {
        public static Decision Handle(Put c, Item? item, Bin? bin) => Decision.Emit(new WasPut(c.Item, c.Bin));
    }

    public sealed record Counted(int Events);

    public abstract class Counter : IDocumentProjection<Counted>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Counted? Apply(string key, Counted? document, ProjectedEvent projected) => new((document?.Events ?? 0) + 1);
    }

    [Projection("bins", Categories = ["bin"])]
    public sealed class InBins : Counter;

    [Projection("misspelled", Types = ["test.refund"])]
    public sealed class Misspelled : Counter;

    [Projection("slash", Categories = ["refund/1"])]
    public sealed class WithSlash : Counter;

    [Projection("none", Types = [])]
    public sealed class WithoutTypes : Counter;
}
