using Daybook.Core.Consumers;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;
using Daybook.Projections;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Projections;

/// <summary>A new read model that declares its categories, in a book whose visits have expired.</summary>
public sealed class ExpiredCategoryTests
{
    private readonly ManualTime _time = new();
    private readonly ReleasedBook _book = new(builder => builder.AddHandlers(typeof(Handlers)));

    [Fact]
    public async Task Read_model_of_another_category_is_complete()
    {
        await ExpireAsync(tabs: Retention.Forever, key => new Order(key, key));

        await using var book = await Builder(Retention.Forever).AddProjection<Tabs, Tally>().OpenAsync(time: _time);

        Assert.Equal(new Tally(8), await book.ReadModel<Tally>().GetAsync("all"));
    }

    [Fact]
    public async Task Read_model_of_the_expired_category_parks()
    {
        await ExpireAsync(tabs: Retention.Forever, key => new Order(key, key));

        await AssertParksAsync(Builder(Retention.Forever).AddProjection<Visits, Tally>());
    }

    [Fact]
    public async Task Read_model_parks_if_an_expired_event_was_tagged_with_its_category()
    {
        var month = Retention.For(TimeSpan.FromDays(30));
        await ExpireAsync(tabs: month, key => new Share(key, key));

        await AssertParksAsync(Builder(month).AddProjection<Tabs, Tally>());
    }

    [Fact]
    public void Expired_events_are_a_loss_if_their_streams_are_unknown_or_a_copy_has_outlived_them()
    {
        var rules = new MergeRules { Concerns = stream => stream.Value.StartsWith("tab/", StringComparison.Ordinal) };
        var visit = new JournalStep(default, TransactionStep.Decided, default) { LacksEvents = true, Expired = [new StreamId("visit/v")] };
        var metadata = new EventMetadata { CommandId = default, Time = default };
        var charged = new RecordedEvent(new StreamId("tab/t"), new StreamVersion(1), default, "tab.charged.v1", default, metadata);
        var tab = new JournalStep(default, TransactionStep.Prepared, default) { Events = [charged] };

        Assert.True(rules.CanSpareExpired([visit, tab]));
        Assert.False(rules.CanSpareExpired([visit with { Expired = null }, tab]));
        Assert.False(rules.CanSpareExpired([visit, tab with { Events = [charged with { Tags = ["visit/v", "tab/t"] }] }]));
    }

    private async Task AssertParksAsync(DaybookBuilder builder)
    {
        await using var book = await builder.OpenAsync(time: _time);

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.ReadModel<Tally>().GetAsync("all"));

        Assert.Contains("projections accept", refused.Message, StringComparison.Ordinal);
    }

    private async Task ExpireAsync<TCommand>(Retention tabs, Func<string, TCommand> command)
        where TCommand : class
    {
        await using (var first = await Builder(tabs).OpenAsync(time: _time))
        {
            for (var number = 0; number < 8; number++)
                Assert.IsType<Outcome.Accepted>(await first.SendAsync(command($"k{number}"), Books.NewId()));
        }
        _time.Advance(TimeSpan.FromDays(40));
        await using var book = await Builder(tabs).OpenAsync(time: _time);
        await book.Expiry!.WorkAsync(rests: false, default);
        await Assert.ThrowsAsync<DaybookException>(async () => await book.Streams.ReadAsync(new StreamId("visit/k0")).ToListAsync());
    }

    private DaybookBuilder Builder(Retention tabs) => _book.Builder().Configure(options => options.Partitions = 4)
        .WithRetention(all => all.Category<Visit>(Retention.For(TimeSpan.FromDays(30))).Category<Tab>(tabs));

    [EventType("visit.ordered.v1")]
    public sealed record Ordered;

    [EventType("tab.charged.v1")]
    public sealed record Charged;

    [EventType("visit.shared.v1")]
    public sealed record Shared([Tag("visit")] string Visit, [Tag("tab")] string Tab);

    public sealed record Visit
    {
        public static Visit Create(Ordered e) => new();

        public static Visit Create(Shared e) => new();
    }

    public sealed record Tab
    {
        public static Tab Create(Charged e) => new();

        public static Tab Create(Shared e) => new();
    }

    public sealed record Order(string Visit, string Tab);

    public sealed record Share(string Visit, string Tab);

    public static class Handlers
    {
        public static Decision Handle(Order c, Visit? visit, Tab? tab) =>
            Decision.On<Visit>(c.Visit).Emit(new Ordered()).On<Tab>(c.Tab).Emit(new Charged());

        public static Decision Handle(Share c, Visit? visit, Tab? tab) => Decision.Emit(new Shared(c.Visit, c.Tab));
    }

    public sealed record Tally(int Events);

    public abstract class Counting : IDocumentProjection<Tally>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Tally? Apply(string key, Tally? document, ProjectedEvent projected) => new((document?.Events ?? 0) + 1);
    }

    [Projection("tabs", Categories = ["tab"])]
    public sealed class Tabs : Counting;

    [Projection("visits", Categories = ["visit"])]
    public sealed class Visits : Counting;
}
