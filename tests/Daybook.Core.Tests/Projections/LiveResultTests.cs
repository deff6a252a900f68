using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Subjects;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Projections;

/// <summary>A watch gives the current result, and then each change that it could see.</summary>
[Slow]
public sealed class LiveResultTests
{
    [Theory, InlineData(false, 1), InlineData(false, 4), InlineData(true, 4)]
    public async Task Document_is_given_at_once_and_after_each_change_although_the_clock_stands(bool isByPartition, int partitions)
    {
        await using var book = await Builder(isByPartition).Configure(o => o.Partitions = partitions).OpenAsync(time: new ManualTime());
        await using var pot = Open(book.ReadModel<PotSum>().WatchAsync("pot/a"));

        Assert.Null(await NextAsync(pot));
        await book.FillAsync("a", 5);
        Assert.Equal(new PotSum(5), await NextAsync(pot));
        var next = NextAsync(pot);
        await book.FillAsync("a", 0);
        await book.IdleAsync();
        await book.FillAsync("a", 2);
        Assert.Equal(new PotSum(7), await next);
    }

    [Fact]
    public async Task Slow_watcher_gets_the_latest_page_and_no_page_twice()
    {
        await using var book = await Builder().OpenAsync();
        await book.FillAsync("a", 1);
        await book.FillAsync("b", 2);
        var reads = 0;
        await using var top = Open(book.ReadModel<PotSum>().WatchAsync(async (pots, token) =>
        {
            var page = await pots.Query().OrderByDescending(pot => pot.Amount).PageAsync(1, null, token);
            Interlocked.Increment(ref reads);
            return page;
        }));
        Assert.Equal("pot/b", (await NextAsync(top)).Items.Single().Key);

        var next = NextAsync(top);
        await book.FillAsync("c", 1);
        await Wait.UntilAsync(() => Volatile.Read(ref reads) > 1, "the query was repeated");
        await book.FillAsync("a", 2);
        Assert.Equal(new PotSum(3), (await next).Items.Single().Value);

        var before = reads;
        for (var i = 0; i < 20; i++)
            await book.FillAsync("c", 1);
        Assert.Equal(new PotSum(21), (await NextAsync(top)).Items.Single().Value);
        Assert.Equal(before + 1, reads);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Watch_of_a_join_follows_the_related_read_model_until_it_ends(bool isOfTenant)
    {
        var builder = Builder().AddProjection<Mirrors, Mirror>();
        await using var book = await (isOfTenant ? builder.SeparateTenants() : builder).OpenAsync();
        var north = isOfTenant ? book.ForTenant("north") : null;
        var mirrors = north?.ReadModel<Mirror>() ?? book.ReadModel<Mirror>();
        var pots = north?.ReadModel<PotSum>() ?? book.ReadModel<PotSum>();
        await FillAsync("a", 1);

        await using (var joined = Open(mirrors.WatchAsync(async (all, token) =>
            (await all.Query().Join(pots, _ => "pot/b", (_, pot) => pot).PageAsync(1, null, token)).Items.Single().Value)))
        {
            Assert.Null(await NextAsync(joined));
            await FillAsync("b", 5);
            Assert.Equal(new PotSum(5), await NextAsync(joined));
            await FillAsync("b", 2);
            Assert.Equal(new PotSum(7), await NextAsync(joined));
        }
        Assert.DoesNotContain(book.Jobs.Status(), job => job.Name.StartsWith("live-", StringComparison.Ordinal));

        async Task FillAsync(string pot, int amount) => await ((IDaybook?)north ?? book).SendAsync(new FillPot(pot, amount), Books.NewId());
    }

    [Fact]
    public async Task Watch_keeps_the_tenant_of_its_call_and_is_not_repeated_for_another()
    {
        await using var book = await Builder().SeparateTenants().OpenAsync();
        var reads = 0;
        IAsyncEnumerable<long> counts;
        using (book.EnterTenant("north"))
            counts = book.ReadModel<PotSum>().WatchAsync(CountAsync);
        await using var north = Open(counts);
        await using var south = Open(book.ForTenant("south").ReadModel<PotSum>().WatchAsync("pot/a"));
        Assert.Equal((0, null), (await NextAsync(north), await NextAsync(south)));

        var next = NextAsync(north);
        for (var filled = 1; filled <= 3; filled++)
        {
            await book.ForTenant("south").SendAsync(new FillPot("a", 1), Books.NewId());
            Assert.Equal(new PotSum(filled), await NextAsync(south));
        }
        Assert.Equal(1, reads);
        await book.ForTenant("north").SendAsync(new FillPot("a", 9), Books.NewId());
        Assert.Equal(1, await next);

        using (book.LeaveTenant())
            await book.Admin.DeleteTenantAsync("south");
        Assert.Null(await NextAsync(south));
        Assert.Throws<DaybookException>(() => book.ReadModel<PotSum>().WatchAsync("pot/a"));

        ValueTask<long> CountAsync(IReadModel<PotSum> pots, CancellationToken token)
        {
            Interlocked.Increment(ref reads);
            return pots.Query().CountAsync(token);
        }
    }

    [Fact]
    public async Task Watched_document_loses_its_personal_data_and_then_goes_with_its_aggregate()
    {
        await using var book = await new Shop().OpenAsync(builder => builder.AddProjection<Customers, Customer>());
        await book.Send(new Register("ann", "Ann", "Bonn"));
        await using var ann = Open(book.ReadModel<Customer>().WatchAsync("customer/ann"));
        Assert.Equal(new Customer("Ann", "Bonn"), await NextAsync(ann));
        await book.Send(new Discount("ann", 5));
        Assert.Equal(5, (await NextAsync(ann))?.Percent);

        var erased = NextAsync(ann);
        await book.PersonalData.ForgetAsync(Shop.Ann);
        Assert.Equal(new Customer(null, "(erased)", 5), await erased);

        var deleted = NextAsync(ann);
        await book.Admin.DeleteAggregatesAsync([Shop.Ann]);
        Assert.Null(await deleted);
    }

    [Fact]
    public async Task Projection_with_a_field_is_watched_without_asking_it_for_keys()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(PotHandlers)).AddProjection<KeptKeys, PotSum>()
            .OpenAsync();
        await using var pot = Open(book.ReadModel<PotSum>().WatchAsync("pot/a"));
        Assert.Null(await NextAsync(pot));

        await book.FillAsync("a", 5);

        Assert.Equal(new PotSum(5), await NextAsync(pot));
    }

    [Fact]
    public async Task Parked_projection_fails_a_watch_unless_it_allows_stale_data()
    {
        await using var book = await Builder().OpenAsync();
        await book.FillAsync("a", 5);
        await using var current = Open(book.ReadModel<PotSum>().WatchAsync("pot/a"));
        await using var stale = Open(book.ReadModel<PotSum>().AllowStale().WatchAsync("pot/a"));
        Assert.Equal((new PotSum(5), new PotSum(5)), (await NextAsync(current), await NextAsync(stale)));

        var next = NextAsync(stale);
        var cursed = await book.FillAsync("a", PotSums.Poison);
        await book.FillAsync("a", 2);

        var refused = await Assert.ThrowsAsync<DaybookException>(() => NextAsync(current));
        Assert.Contains("This pot is cursed.", refused.Message, StringComparison.Ordinal);
        book.Projections.Skip(PotSums.Name, cursed);
        Assert.Equal(new PotSum(7), await next);
    }

    [Fact]
    public async Task Watcher_beyond_the_limit_is_refused_until_another_leaves()
    {
        await using var book = await Builder().ConfigureProjections(o => o with { MaxWatchers = 1 }).OpenAsync();
        var watch = book.ReadModel<PotSum>().WatchAsync("pot/a");
        await using (var first = Open(watch))
        {
            await NextAsync(first);
            var refused = await Assert.ThrowsAsync<DaybookException>(async () => await watch.FirstAsync());
            Assert.Equal(ErrorCode.Overloaded, refused.Code);
            Assert.Contains("MaxWatchers", refused.Message, StringComparison.Ordinal);
        }
        Assert.DoesNotContain(book.Jobs.Status(), job => job.Name.StartsWith("live-", StringComparison.Ordinal));

        await book.FillAsync("a", 5);
        Assert.Equal(new PotSum(5), await watch.FirstAsync());
    }

    [Fact]
    public async Task Watch_ends_with_its_token_or_its_book_and_refuses_a_sinks_read_model()
    {
        var book = await Builder().OpenAsync();
        using var stop = new CancellationTokenSource();
        var pots = book.ReadModel<PotSum>();
        await using var cancelled = Open(pots.WatchAsync("pot/a", stop.Token));
        await using var closed = Open(pots.WatchAsync("pot/a"));
        await NextAsync(cancelled);
        await NextAsync(closed);
        var (cancelling, closing) = (NextAsync(cancelled), NextAsync(closed));
        Assert.Equal(ErrorCode.InvalidArgument, Assert.Throws<DaybookException>(() => pots.OfSink.WatchAsync("pot/a")).Code);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelling);
        await book.DisposeAsync();
        Assert.Equal(ErrorCode.Closed, (await Assert.ThrowsAsync<DaybookException>(() => closing)).Code);
    }

    private static IAsyncEnumerator<T> Open<T>(IAsyncEnumerable<T> watch) => watch.GetAsyncEnumerator(Runs.Limit);

    private static async Task<T> NextAsync<T>(IAsyncEnumerator<T> watch)
    {
        Assert.True(await watch.MoveNextAsync());
        return watch.Current;
    }

    private static DaybookBuilder Builder(bool isByPartition = false)
    {
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(PotHandlers));
        return isByPartition ? builder.AddProjection<PotSumsByPartition, PotSum>() : builder.AddProjection<PotSums, PotSum>();
    }

    public sealed record Mirror(string Pot);

    /// <summary>Only the events of one pot concern it.</summary>
    [Projection("mirrors")]
    public sealed class Mirrors : IDocumentProjection<Mirror>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Recorded.Stream.Value == "pot/a" ? ["pot/a"] : [];

        public Mirror? Apply(string key, Mirror? document, ProjectedEvent projected) => new(key);
    }

    /// <summary>It ignores the notices of removals, so only a refold changes its documents.</summary>
    [Projection("customers")]
    public sealed class Customers : IDocumentProjection<Customer>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
            projected.Body is Registered or Discounted ? [projected.Recorded.Stream.Value] : [];

        public Customer? Apply(string key, Customer? document, ProjectedEvent projected) =>
            projected.Body is Registered registered ? Customer.Create(registered) : document?.Apply((Discounted)projected.Body);
    }

    /// <summary>It gives the keys of an event only once.</summary>
    [Projection(PotSums.Name)]
    public sealed class KeptKeys : PotSums, IDocumentProjection<PotSum>
    {
        private readonly HashSet<Position> _seen = [];

        IEnumerable<string> IDocumentProjection<PotSum>.KeysOf(ProjectedEvent projected) =>
            _seen.Add(projected.Recorded.Position) ? KeysOf(projected) : [];
    }
}
