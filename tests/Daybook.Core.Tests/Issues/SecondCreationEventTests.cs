using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Transactions;
using Daybook.Core.Tests.Transcripts;
using Daybook.Memory;
using Daybook.Testing.Scenarios;

namespace Daybook.Core.Tests.Issues;

/// <summary>0.2.0 stored a creation event for an aggregate that existed. Readers got the event, and the state ignored it.</summary>
public sealed class SecondCreationEventTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();

    public static TheoryData<object> Repetitions =>
    [
        new Emit("a", [new Placed(900)]),
        new Emit("a", [new PlacedV0(900)]),
        new Emit("b", [new Placed(1), new Placed(900)]),
        new Emit("stateless", [new Placed(1), new Placed(900)]),
        new Emit("b", [new Copied("a", 900)]),
        new PlaceAll(["b", "c", "d", "a"]),
    ];

    [Theory]
    [MemberData(nameof(Repetitions))]
    public async Task J7_second_creation_event_fails_its_command_and_nothing_is_written(object command)
    {
        await using var book = await Builder().OpenAsync();
        await book.Send(new Emit("a", [new Placed(5)]));
        await book.Send(new Emit("stateless", [new Viewed()]));
        var id = new CommandId(Guid.NewGuid());

        var error = await Assert.ThrowsAsync<DaybookException>(async () => await book.SendAsync(command, id));

        Assert.Equal(ErrorCode.HandlerFailed, error.Code);
        Assert.Contains("has no Apply method for", error.Message, StringComparison.Ordinal);
        Assert.Null(await book.OutcomeOfAsync(id));
        Assert.Equal(2, await book.Streams.ReadAllAsync().CountAsync());
        Assert.Equal(new Order(5), (await book.ReadAsync<Order>("a")).State);
        Assert.IsType<Outcome.Accepted>(await book.Send(new PlaceAll(["b", "c", "d", "stateless"])));
    }

    [Fact]
    public async Task Member_of_a_batch_cannot_create_what_an_earlier_member_has_created()
    {
        var model = ModelFactory.Build([each => each.AddHandlers(typeof(OpeningHandlers))]);
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        var remote = Enumerable.Range(0, 100).Select(i => $"new{i}").Where(key => book.Book.Map.Of(StreamId.For("account", key)).Value == 1)
            .ToList();
        string[] opened = [remote[0], remote[1], remote[1], remote[2]];
        for (var id = 1; id <= 4; id++)
            await book.PostAsync(id, new Post(["amy", opened[id - 1]], [0, id]), model: model);
        await book.RunAsync("rest");

        Assert.Equal(["accepted", "accepted", "HandlerFailed", "accepted"], Enumerable.Range(1, 4).Select(book.AnswerTo));
        Assert.Equal([1, 2], book.Lines(" prepare ").Select(line => line.Split('|').Length));
    }

    [Fact]
    public async Task Scenario_reports_a_second_creation_event()
    {
        var scenario = Scenario.For(typeof(OrderHandlers)).Given("a", new Placed(5)).When(new PlaceAll(["a"])).Then("a", new Placed(1));

        var error = await Assert.ThrowsAnyAsync<Exception>(async () => await scenario);

        Assert.Contains("has no Apply method for", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Event_that_is_marked_as_unchanging_is_recorded()
    {
        await using var book = await Builder().OpenAsync();

        await book.Send(new Emit("a", [new Placed(5), new Viewed(), new Imported(900)]));

        Assert.Equal(new Aggregate<Order>(new("order/a"), new(3), new Order(5)), await book.ReadAsync<Order>("a"));
    }

    [Fact]
    public async Task Stored_second_creation_event_leaves_the_state_unchanged_and_the_aggregate_usable()
    {
        EventData[] stored = [new("again.placed", """{"total":5}"""u8.ToArray()), new("again.placed", """{"total":900}"""u8.ToArray())];
        await using (var unchecking = await Store().OpenAsync())
            await unchecking.Streams.AppendAsync(new("order/a"), default, stored, new CommandId(Guid.NewGuid()));
        await using var book = await Builder().OpenAsync();

        Assert.Equal(new Aggregate<Order>(new("order/a"), new(2), new Order(5)), await book.ReadAsync<Order>("a"));
        Assert.Equal([5, 900], await book.Streams.ReadAllAsync().Select(e => ((Placed)e.Deserialize()).Total).ToListAsync());
        await book.Send(new Emit("a", [new Raised(1)]));
        Assert.Equal(new Order(6), (await book.ReadAsync<Order>("a")).State);
    }

    private DaybookBuilder Store() => new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator));

    private DaybookBuilder Builder() =>
        Store().AddHandlers(typeof(OrderHandlers)).AddEvent<Viewed>().AddUpcast<PlacedV0, Placed>(old => new Placed(old.Sum));

    [EventType("again.placed.v0")]
    public sealed record PlacedV0(int Sum);

    [EventType("again.placed")]
    public sealed record Placed(int Total);

    [EventType("again.copied")]
    public sealed record Copied([Tag] string Order, int Total);

    [EventType("again.imported", ChangesState = false)]
    public sealed record Imported(int Total);

    [EventType("again.raised")]
    public sealed record Raised(int By);

    [EventType("again.viewed", ChangesState = false)]
    public sealed record Viewed;

    public sealed record Order(int Total)
    {
        public static Order Create(Placed e) => new(e.Total);

        public static Order Create(Copied e) => new(e.Total);

        public static Order Create(Imported e) => new(e.Total);

        public Order Apply(Raised e) => new(Total + e.By);
    }

    public sealed record Emit(string Order, object[] Events);

    public sealed record PlaceAll(IReadOnlyList<string> Orders);

    public static class OrderHandlers
    {
        public static Decision Handle(Emit c, Order? order) => Decision.EmitAll(c.Events);

        public static Decision Handle(PlaceAll c, IReadOnlyDictionary<string, Order?> orders) =>
            c.Orders.Aggregate(Decision.Nothing, (decision, key) => decision.On(key).Emit(new Placed(1)));
    }

    [Aggregate("account")]
    public sealed record Opening(int Balance)
    {
        public static Opening Create(Posted e) => new(e.By);
    }

    public static class OpeningHandlers
    {
        public static Decision Handle(Post c, IReadOnlyDictionary<string, Opening?> keys) =>
            Decision.On(c.Keys[1]).Emit(new Posted(c.By[1]));
    }
}
