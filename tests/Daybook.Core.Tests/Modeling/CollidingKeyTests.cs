using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Modeling;

/// <summary>A command names a shop and a buyer that have the same key.</summary>
public sealed class CollidingKeyTests
{
    private static readonly Paid s_paid = new();

    private static readonly Dictionary<string, Decision> s_decisions = new()
    {
        ["states"] = Decision.On<Shop>(2).Emit(s_paid).And(s_paid).On<Buyer>(2).Emit(s_paid),
        ["events"] = Decision.On(2).Emit(new Stocked()).And(new Joined()),
        ["chain"] = Decision.On(2).Emit(new Stocked()).And(s_paid),
        ["chained timer"] = Decision.On(2).Emit(new Joined()).Cancel("reminder"),
        ["upcast"] = Decision.On(2).Emit(new Registered()),
        ["bytes"] = Decision.On(2).Emit(new EventData("colliding.joined", "{}"u8.ToArray())),
        ["tags"] = Decision.On(2).Emit(new Met(2, 2)),
        ["typed ids"] = Decision.On(new ShopId(2)).Emit(s_paid).And(s_paid).On(new BuyerId(2)).Emit(s_paid),
        ["typed timer"] = Decision.On(new BuyerId(2)).Emit(s_paid).On(new BuyerId(2)).Cancel("reminder"),
        ["both fold"] = Decision.On(2).Emit(s_paid),
        ["no chain"] = Decision.On(2).Emit(new Stocked()).On(2).Emit(s_paid),
        ["one tag"] = Decision.On(2).Emit(new Met(2, 77)),
        ["chain after tags"] = Decision.On(2).Emit(new Met(2, 2)).And(s_paid),
        ["typed id against event"] = Decision.On(new BuyerId(2)).Emit(new Stocked()),
        ["typed id of another"] = Decision.On(new ShopId(3)).Emit(s_paid),
        ["state of another"] = Decision.On<Shop>(3).Emit(s_paid),
    };

    [Theory]
    [InlineData("states", 2, 1), InlineData("events", 1, 1), InlineData("chain", 2, 0), InlineData("chained timer", 0, 2)]
    [InlineData("upcast", 0, 1), InlineData("bytes", 0, 1), InlineData("tags", 1, 1)]
    [InlineData("typed ids", 2, 1), InlineData("typed timer", 0, 2)]
    public Task Events_reach_the_aggregate_that_is_meant(string decision, int shop, int buyer) => EachAsync(decision, async (book, send) =>
    {
        Assert.IsType<Outcome.Accepted>(await send());
        Assert.Equal((shop, buyer), await VersionsAsync(book));
    });

    [Theory]
    [InlineData("both fold", "On<Shop>(key)"), InlineData("no chain", "On<Buyer>(key)")]
    [InlineData("one tag", "ambiguous"), InlineData("chain after tags", "ambiguous"), InlineData("typed id against event", "ambiguous")]
    [InlineData("typed id of another", "the ShopId '3', which"), InlineData("state of another", "the Shop '3', which")]
    public Task Key_that_selects_no_aggregate_fails_the_command(string decision, string text) => EachAsync(decision, async (book, send) =>
    {
        var error = await Assert.ThrowsAsync<DaybookException>(send);
        Assert.Equal(ErrorCode.HandlerFailed, error.Code);
        Assert.Contains(text, error.Message, StringComparison.Ordinal);
        Assert.Equal((0, 0), await VersionsAsync(book));
    });

    [Fact]
    public async Task Only_aggregate_does_not_get_the_events_of_another_state()
    {
        await using var book = await OpenAsync(1);
        await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new ShopFirst(2, [], "states")));
        await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new TypedShopFirst(new(2), [], "typed ids")));
    }

    [Fact]
    public void Emissions_show_their_state_and_compare_as_before()
    {
        Assert.Equal(new Emission(2, s_paid) { StateType = typeof(Shop) }, s_decisions["states"][1]);
        Assert.Equal(new Emission(2, s_paid), s_decisions["chain"][1]);
    }

    /// <summary>Tries both orders of the parameters: with few aggregates in one partition, and with many of a tenant in eight.</summary>
    private static async Task EachAsync(string decision, Func<IDaybook, Func<Task<Outcome>>, Task> check)
    {
        foreach (var (partitions, count) in new[] { (1, 3), (8, 20) })
        {
            int[] keys = [.. Enumerable.Range(1, count)];
            var ids = Array.ConvertAll(keys, key => new BuyerId(key));
            object[] commands = decision.StartsWith("typed", StringComparison.Ordinal)
                ? [new TypedShopFirst(new(2), ids, decision), new TypedShopLast(new(2), ids, decision)]
                : [new ShopFirst(2, keys, decision), new ShopLast(2, keys, decision)];
            foreach (var command in commands)
            {
                await using var book = await OpenAsync(partitions);
                IDaybook scope = partitions == 1 ? book : book.ForTenant("north");
                await check(scope, async () => await scope.SendAsync(command, Books.NewId()));
            }
        }
    }

    private static async Task<(long, long)> VersionsAsync(IDaybook book) =>
        ((await book.ReadAsync<Shop>(2)).Version.Value, (await book.ReadAsync<Buyer>(2)).Version.Value);

    private static ValueTask<Book> OpenAsync(int partitions) => new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers)).AddTimers()
        .AddUpcast<Registered, Joined>(_ => new()).Configure(options => options.Partitions = partitions).OpenAsync();

    [EventType("colliding.paid")] public sealed record Paid;
    [EventType("colliding.stocked")] public sealed record Stocked;
    [EventType("colliding.joined")] public sealed record Joined;
    [EventType("colliding.registered")] public sealed record Registered;
    [EventType("colliding.met")] public sealed record Met([Tag("colliding-shop")] int Shop, [Tag("colliding-buyer")] int Buyer);

    public readonly record struct ShopId(int Value);
    public sealed record BuyerId(int Value);

    [Aggregate("colliding-shop")]
    public sealed record Shop
    {
        public static Shop Create(Paid e) => new();
        public static Shop Create(Stocked e) => new();
        public static Shop Create(Met e) => new();
        public Shop Apply(Paid e) => this;
    }

    [Aggregate("colliding-buyer")]
    public sealed record Buyer
    {
        public static Buyer Create(Paid e) => new();
        public static Buyer Create(Joined e) => new();
        public static Buyer Create(Met e) => new();
        public Buyer Apply(Paid e) => this;
    }

    public sealed record ShopFirst(int Shop, int[] Buyers, string Name);
    public sealed record ShopLast(int Shop, int[] Buyers, string Name);
    public sealed record TypedShopFirst(ShopId Shop, BuyerId[] Buyers, string Name);
    public sealed record TypedShopLast(ShopId? Shop, BuyerId[] Buyers, string Name);

    public static class Handlers
    {
        public static Decision Handle(ShopFirst c, Shop? shop, IReadOnlyDictionary<int, Buyer?> buyers) => s_decisions[c.Name];
        public static Decision Handle(ShopLast c, IReadOnlyDictionary<int, Buyer?> buyers, Shop? shop) => s_decisions[c.Name];
        public static Decision Handle(TypedShopFirst c, Shop? shop, IReadOnlyDictionary<BuyerId, Buyer?> buyers) => s_decisions[c.Name];
        public static Decision Handle(TypedShopLast c, IReadOnlyDictionary<BuyerId, Buyer?> buyers, Shop? shop) => s_decisions[c.Name];
    }
}
