using System.Collections.Concurrent;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
using Daybook.Testing;
using Daybook.Testing.Time;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Expiry;

/// <summary>Readers get a tagged event once, for as long as the policy of any of its streams keeps it.</summary>
public sealed class TaggedExpiryTests : IAsyncLifetime
{
    private static readonly Retention s_month = Retention.For(TimeSpan.FromDays(30));

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();
    private readonly ManualTime _time = new();
    private (Retention Visits, Retention Tabs, int Partitions) _setup;
    private Book _book = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _book.DisposeAsync().AsTask();

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Event_that_another_category_keeps_for_ever_stays_and_the_other_events_of_its_stream_go(int partitions)
    {
        await OpenAsync(s_month, Retention.Forever, partitions);
        for (var i = 1; i <= 6; i++)
            await SendAsync(new Order($"v{i}", $"t{i}", i), new Order($"v{i}", null, -i));
        await SendAsync(new Order("v1", "t1", 7));

        await ExpireAfterAsync(days: 4000);

        await ExpectAsync(1, 2, 3, 4, 5, 6, 7);
        Assert.Equal(7, await _book.Streams.ReadAllAsync(filter: new EventFilter { Category = "tab" }).CountAsync());
        Assert.Equal(new Visit(3), (await _book.ReadAsync<Visit>("v1")).State);
    }

    [Fact]
    public async Task Copy_expires_by_its_own_policy()
    {
        await OpenAsync(Retention.Forever, s_month);
        await SendAsync(new Order("v", "t", 1));

        await ExpireAfterAsync(days: 31);

        await ExpectAsync(1);
        var copies = _book.Streams.ReadAsync(new StreamId("tab/t"));
        var gone = await Assert.ThrowsAsync<DaybookException>(async () => await copies.CountAsync());
        Assert.Equal(ErrorCode.Truncated, gone.Code);
    }

    [Fact]
    public async Task Event_goes_at_the_longest_age_without_a_restart()
    {
        await OpenAsync(s_month, Retention.For(TimeSpan.FromDays(31, 1)));
        await SendAsync(new Order("v", "t", 1), new Order("v", null, 2));
        await ExpireAfterAsync(days: 31);
        await ExpectAsync(1);

        _time.Advance(TimeSpan.FromHours(1));
        await _book.Expiry!.WorkAsync(rests: false, default);

        await ExpectAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Event_stays_while_it_is_among_the_last_of_another_stream(bool isCountedToo)
    {
        await OpenAsync(isCountedToo ? Retention.Last(1) : s_month, Retention.Last(2));
        await SendAsync(new Order("v", "quiet", 1), new Order("v", "busy", 2), new Order("v", "busy", 3), new Order("v", "busy", 4));
        await ExpireAfterAsync(days: 31);
        await ExpectAsync(1, 3, 4);

        await SendAsync(new Order("v", "quiet", 5), new Order("v", "quiet", 6));
        await ExpireAfterAsync(days: 31);

        await ExpectAsync(3, 4, 5, 6);
    }

    [Fact]
    public async Task Reader_of_a_category_keeps_an_event_that_only_its_second_stream_there_keeps()
    {
        await OpenAsync(Retention.Forever, Retention.Last(1));
        await SendAsync(new Order("v", "busy", 1, Guest: "quiet"), new Order("v", "busy", 2), new Order("v", "busy", 3));

        await ExpireAfterAsync(days: 1);

        Assert.Equal([1, 3], Items(await _book.Streams.ReadAllAsync(filter: new EventFilter { Category = "tab" }).ToListAsync()));
    }

    [Fact]
    public async Task Subscriptions_new_consumers_and_an_export_get_the_events_that_stay()
    {
        await OpenAsync(s_month, Retention.Forever);
        await SendAsync(new Order("v", null, -1), new Order("v", "t", 1), new Order("v", null, -2), new Order("v", "u", 2));
        await ExpireAfterAsync(days: 31);
        await _book.DisposeAsync();
        var seen = new ConcurrentQueue<int>();
        await using var services = new ServiceCollection().AddSingleton(seen).BuildServiceProvider();
        _book = await Builder().AddProjection<Lines, Line>().AddReaction<Kitchen>().OpenAsync(services);
        await Wait.UntilAsync(() => _book.Projections.Status.Any(status => status.IsIncomplete), "the new projection has parked");
        await _book.Projections.AcceptIncompleteAsync("lines", default);
        using var limit = new CancellationTokenSource(Wait.Limit);

        Assert.Equal([1, 2], Items(await _book.Streams.SubscribeAsync(cancellationToken: limit.Token).Take(2).ToListAsync()));
        var named = await _book.Streams.SubscribeAsync("bar", cancellationToken: limit.Token).Take(2)
            .Select(each => each.Recorded.Version.Value).ToListAsync();
        Assert.Equal([2, 4], named);
        await _book.WaitUntilSettledAsync(Wait.Limit);
        Assert.Equal([1, 2], seen);
        Assert.Equal(["1", "2"], await _book.ReadModel<Line>().QueryAsync().Select(pair => pair.Key).ToListAsync());
        await _book.DisposeAsync();
        await using var stored = BookOperations.Of(new StoredBook(_ledgers, _coordinator), null, _ => default);
        Assert.Equal(2, await (await stored.OpenExportAsync(withCopies: false, _ => true, default, Assert.Fail, default)).CountAsync());
        Assert.Equal(4, await (await stored.OpenExportAsync(withCopies: true, _ => true, default, Assert.Fail, default)).CountAsync());
    }

    private static IEnumerable<int> Items(List<BookEvent> events) => events.Select(each => ((Ordered)each.Deserialize()).Item).Order();

    private async Task OpenAsync(Retention visits, Retention tabs, int partitions = 4)
    {
        _setup = (visits, tabs, partitions);
        _book = await Builder().WithRetention(r => r.Category<Visit>(visits).Category<Tab>(tabs).Every = Timeout.InfiniteTimeSpan)
            .OpenAsync(time: _time);
    }

    private DaybookBuilder Builder() => new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator))
        .AddHandlers(typeof(Bar)).AddAggregate<Tab>().Configure(o => o.Partitions = _setup.Partitions);

    private async Task SendAsync(params Order[] orders)
    {
        foreach (var order in orders)
        {
            Assert.IsType<Outcome.Accepted>(await _book.Send(order));
            _time.Advance(TimeSpan.FromMilliseconds(1));
        }
    }

    private async Task ExpireAfterAsync(int days)
    {
        await _book.DisposeAsync(); // only closed ledgers expire
        _time.Advance(TimeSpan.FromDays(days));
        await OpenAsync(_setup.Visits, _setup.Tabs, _setup.Partitions);
        await _book.Expiry!.WorkAsync(rests: false, default);
    }

    private async Task ExpectAsync(params int[] items)
    {
        Assert.Equal(items, Items(await _book.Streams.ReadAllAsync().ToListAsync()));
        var transactions = await _book.Streams.ReadTransactionsAsync().ToListAsync();
        Assert.Equal(items, transactions.SelectMany(each => each.Events).Select(each => ((Ordered)each.Deserialize()).Item).Order());
    }

    [EventType("bar.ordered")]
    public sealed record Ordered([Tag] string Visit, [Tag] string? Tab, [Tag("tab")] string? Guest, int Item);

    public sealed record Order(string Visit, string? Tab, int Item, string? Guest = null);

    public sealed record Visit(int Orders)
    {
        public static Visit Create(Ordered e) => new(1);

        public Visit Apply(Ordered e) => new(Orders + 1);
    }

    public sealed record Tab(int Orders)
    {
        public static Tab Create(Ordered e) => new(1);

        public Tab Apply(Ordered e) => new(Orders + 1);
    }

    public sealed record Line(int Item);

    [Projection("lines")]
    public sealed class Lines : IDocumentProjection<Line>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Ordered e ? [$"{e.Item}"] : [];

        public Line? Apply(string key, Line? document, ProjectedEvent projected) => new(((Ordered)projected.Body).Item);
    }

    [Reaction("kitchen", Start = ReactionStart.Beginning)]
    public sealed class Kitchen(ConcurrentQueue<int> seen) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Ordered;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            seen.Enqueue(((Ordered)context.Event).Item);
            return default;
        }
    }

    public static class Bar
    {
        public static Decision Handle(Order c, Visit? visit) => Decision.Emit(new Ordered(c.Visit, c.Tab, c.Guest, c.Item));
    }
}
