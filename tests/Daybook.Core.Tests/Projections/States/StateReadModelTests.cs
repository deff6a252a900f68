using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Servers;
using Daybook.Testing.Clusters;
using static Daybook.Core.Tests.Projections.States.Theater;
using static Daybook.Projections.ProjectionOrder;

namespace Daybook.Core.Tests.Projections.States;

/// <summary>The documents of <c>AddReadModel</c> equal the states of the aggregates.</summary>
public sealed class StateReadModelTests
{
    [Theory, InlineData(ByPartition), InlineData(ByCommand)]
    public async Task Documents_are_the_states_with_their_keys_versions_and_upcasts(ProjectionOrder order)
    {
        await using var book = await Builder()
            .AddReadModel<Seat>(repliesWait: true, index => index.By(seat => seat.Price), order).OpenAsync();

        await SendAllAsync(book, new Offer("a/1", 30), new OfferInCents("a2", 2000), new Offer("a3", 10), new Hold("a3", "ann"));

        foreach (var key in new[] { "a/1", "a2", "a3" })
            Assert.Equal((await book.ReadAsync<Seat>(key)).State, await book.ReadModel<Seat>().GetAsync(key));
        Assert.Equal(3, (await book.ReadModel<Seat>().GetAsync("a3"))!.Version); // the timer counts
        var free = await book.ReadModel<Seat>().Query().Where(seat => seat.IsFree).OrderBy(seat => seat.Price).PageAsync(9);
        Assert.Equal(["a2", "a/1"], free.Items.Select(item => item.Key));
        Assert.Contains(book.Projections.Registered, id => id.Name == "stall_seat");
    }

    [Fact]
    public async Task Deleted_state_has_no_document_until_it_is_created_again()
    {
        await using var book = await Builder().AddReadModel<Seat>(repliesWait: true).OpenAsync();

        await SendAllAsync(book, new Offer("a1", 30), new Withdraw("a1"));
        Assert.Null(await book.ReadModel<Seat>().GetAsync("a1"));

        await SendAllAsync(book, new Offer("a1", 20));
        Assert.Equal((await book.ReadAsync<Seat>("a1")).State, await book.ReadModel<Seat>().GetAsync("a1"));
    }

    [Fact]
    public async Task Mutable_state_gets_each_event_once()
    {
        await using var book = await Builder().AddReadModel<Notebook>(repliesWait: true).OpenAsync();

        await SendAllAsync(book, new Note("n", "one"), new Note("n", "two"));
        (await book.ReadModel<Notebook>().GetAsync("n"))!.Notes.Clear();
        await SendAllAsync(book, new Note("n", "three"));

        Assert.Equal(["one", "two", "three"], (await book.ReadModel<Notebook>().GetAsync("n"))!.Notes);
    }

    [Fact]
    public async Task Unreadable_event_of_another_category_does_not_stop_it()
    {
        await using var book = await Builder().AddReadModel<Seat>(repliesWait: true).OpenAsync();
        var unknown = new EventData("another-program.noted.v1", "{}"u8.ToArray());
        await book.Streams.AppendAsync(new StreamId("memo/1"), ExpectedVersion.Any, new[] { unknown }, new CommandId(Guid.NewGuid()));

        await SendAllAsync(book, [.. Enumerable.Range(0, 12).Select(number => new Offer($"a{number}", 30))]);

        Assert.Equal(12, await book.ReadModel<Seat>().Query().CountAsync());
    }

    [Fact]
    public async Task Tenants_have_their_own_documents_and_lose_them_when_deleted()
    {
        await using var book = await Builder().AddReadModel<Seat>(repliesWait: true).AddReadModel<Actor>(repliesWait: true).OpenAsync();
        var north = book.ForTenant("north");
        await SendAllAsync(north, new Offer("a1", 30), new Engage("lear", "ann", "Fool"));
        await SendAllAsync(book, new Offer("a1", 10));

        using (book.EnterTenant("north"))
        {
            Assert.Equal((await north.ReadAsync<Seat>("a1")).State, await book.ReadModel<Seat>().GetAsync("a1"));
            Assert.Equal(new Actor("Fool") { Id = "ann" }, await book.ReadModel<Actor>().GetAsync("ann"));
            Assert.Equal(1, await book.ReadModel<Seat>().Query().CountAsync());
        }
        await book.Admin.DeleteTenantAsync("north");

        await Wait.UntilAsync(async () => await book.ReadModel<Seat>().Query().CountAsync() == 1, "the tenant's seat was gone");
        Assert.Equal(10, (await book.ReadModel<Seat>().GetAsync("a1"))!.Price);
    }

    [Fact]
    public void Tagged_events_reach_each_of_their_states_in_order_under_faults() => SimulatedCluster.Explore(
        seeds: 3, book => book.AddHandlers(typeof(Handlers)).AddTimers().AddUpcast<OfferedInCents, Offered>(old => new(old.Cents))
            .AddReadModel<Actor>().AddReadModel<Play>(),
        async cluster =>
        {
            await cluster.RunClientsAsync(8, async client => await cluster.SendAsync(new Engage($"play{client % 3}", "ann", $"{client}")));
            var book = await cluster.RestAsync();
            var last = await cluster.SendAsync(new Engage("play1", "ann", "last"));
            await book.Projections.WaitForAsync("actor", last);
            await book.Projections.WaitForAsync("play", last);

            Assert.Equal((await cluster.ReadAsync<Actor>("ann")).State, await book.ReadModel<Actor>().GetAsync("ann"));
            Assert.Equal((await cluster.ReadAsync<Play>("play1")).State, await book.ReadModel<Play>().GetAsync("play1"));
        });

    [Fact]
    public async Task Version_changes_with_the_fold_and_the_revision_but_not_with_waits_or_indexes()
    {
        var first = await VersionAsync(Builder().AddReadModel<Seat>());

        Assert.Equal(first, await VersionAsync(Builder().AddReadModel<Seat>(repliesWait: true, index => index.By(seat => seat.Price))));
        Assert.NotEqual(first, await VersionAsync(Builder(centsPerUnit: 10).AddReadModel<Seat>()));
        Assert.NotEqual(first, await VersionAsync(Builder().AddReadModel<Seat>(revision: 1)));
        Assert.Equal(first, await VersionAsync(Builder().AddReadModel<Seat>(order: ByCommand)));
        Assert.NotEqual(first, await VersionAsync(Builder().AddReadModel<Seat>(order: ByPartition)));
    }

    [Fact]
    public void Code_of_a_computed_property_counts_at_any_depth()
    {
        Assert.Equal(Model.PropertyCode.Of(typeof(List<Before.Ticket>)), Model.PropertyCode.Of(typeof(List<Before.Ticket>)));
        Assert.NotEqual(Model.PropertyCode.Of(typeof(List<Before.Ticket>)), Model.PropertyCode.Of(typeof(List<After.Ticket>)));
    }

    [Fact]
    public async Task Sink_of_the_application_gets_the_id_from_the_class()
    {
        var sink = new OwnSink();
        await using var book = await Builder().UseProjectionSink(_ => new(sink)).AddReadModel<Seat>(true, name: "seats").OpenAsync();

        await SendAllAsync(book, new Offer("a1", 30));

        Assert.Contains(book.Projections.Registered.Single(id => id.Name == "seats"), sink.Ids);
        Assert.Equal(30, (await book.ReadModel<Seat>().GetAsync("a1"))!.Price);
    }

    private static async Task<int> VersionAsync(DaybookBuilder builder)
    {
        await using var book = await builder.OpenAsync();
        return book.Projections.Registered.Single(id => id.Name == "stall_seat").Version;
    }

    private static class Before
    {
        public sealed record Ticket(int Price)
        {
            public bool IsCheap => Price < 10;
        }
    }

    private static class After
    {
        public sealed record Ticket(int Price)
        {
            public bool IsCheap => Price < 20;
        }
    }

    private sealed class OwnSink : IProjectionSink, Daybook.Reactions.ICheckpointSink
    {
        private readonly MemoryProjections _memory = new();

        public List<ProjectionId> Ids { get; } = [];

        public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
            where TDocument : class
        {
            Ids.Add(ProjectionId.Of(projection.GetType()));
            return _memory.Writer(projection);
        }

        public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
            where TDocument : class => _memory.ReadModel(projection);

        public Daybook.Reactions.ICheckpoints Checkpoints(string name) => _memory.Checkpoints(name);
    }
}
