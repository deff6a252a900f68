namespace Daybook.Analyzers.Tests;

public sealed class KeyTests
{
    [Theory]
    [InlineData("int", "On(c.Customer).Emit(new Paid())", "c.Customer")]
    [InlineData("int?", "Nothing.On(c.Shop).Emit(new Paid())", "c.Shop")]
    [InlineData("int", "On(c.Shop).Cancel(\"reminder\")", "c.Shop")]
    [InlineData("int", "On(c.Shop).Emit(new Joined())", "c.Shop")]
    [InlineData("int", "On(c.Shop).Emit(new Met(1, 1)).And(new Paid())", "c.Shop")]
    [InlineData("CustomerId", "On(c.Customer.Value).Emit(new Paid())", "c.Customer.Value")]
    public async Task Key_that_may_miss_its_aggregate_is_found(string keyType, string decision, string key) =>
        Assert.Equal([$"DAYBOOK016: {key}"], await Handler(keyType, $"Decision.{decision}").FindingsAsync());

    [Theory]
    [InlineData("int", "On<Shop>(c.Shop).Emit(new Paid()).On<Customer>(c.Customer).Emit(new Paid())")]
    [InlineData("int", "On(StreamId.For(\"shop\", \"1\")).Emit(new Paid())")]
    [InlineData("int", "On(c.Customer).Emit(new Joined()).And(new Paid()).Cancel(\"reminder\")")]
    [InlineData("int", "On(c.Shop).Emit(new Met(c.Shop, c.Customer))")]
    [InlineData("CustomerId", "On(c.Shop).Emit(new Paid()).On(c.Customer).Emit(new Paid())")]
    [InlineData("Guid", "On(c.Shop).Emit(new Joined())")]
    public async Task Key_that_selects_its_aggregate_is_not_reported(string keyType, string decision) =>
        Assert.Empty(await Handler(keyType, $"Decision.{decision}").FindingsAsync());

    [Theory]
    [InlineData("int", "Shop customer", 0)]
    [InlineData("int", "[FixedKey(\"house\")] Customer customer", 0)]
    [InlineData("int", "[FixedKey(\"1\")] Customer customer", 1)]
    [InlineData("int", "[KeyedBy(\"Shop\")] Customer owner, CommandContext context", 1)]
    [InlineData("int[]", "IReadOnlyDictionary<int, Customer> customer", 1)]
    public async Task Every_kind_of_parameter_counts(string keyType, string parameter, int findings) =>
        Assert.Equal(findings, (await Handler(keyType, "Decision.On(c.Shop).Emit(new Paid())", parameter).FindingsAsync()).Length);

    [Theory, InlineData("Customer customer", 1), InlineData("Account customer", 0)]
    public async Task Event_of_unknown_type_is_reported_if_the_states_share_one(string parameter, int findings) =>
        Assert.Equal(findings, (await Handler("int", "Decision.On(c.Shop).Emit((object)new Paid())", parameter).FindingsAsync()).Length);

    [Fact]
    public async Task Helper_that_takes_the_command_gets_the_remedy() => Assert.Equal(
        ["'c.Shop' can mean the Shop or the Customer when their keys are equal; name the state with On<Shop>(c.Shop)"],
        await Handler("int", "Take(c); static Decision Take(Pay c) => Decision.On(c.Shop).Emit(new Paid())").MessagesAsync("DAYBOOK016"));

    [Fact]
    public async Task States_of_a_MediatR_handler_count() => Assert.Equal(["DAYBOOK016: c.Shop"], await Handler("int", """
        Decision.Nothing;
        public interface IRequestHandler<TRequest, TResponse>;
        public sealed class Paying(Shop shop, Customer customer) : IRequestHandler<Pay, Decision>
        {
            public Decision Handle(Pay c) => Decision.On(c.Shop).Emit(new Paid());
        }
        """).FindingsAsync());

    private static Code Handler(string keyType, string body, string parameter = "Customer customer") => Code.Of($$"""
        {{Code.Accounts}}
        [EventType("paid")] public sealed record Paid;
        [EventType("joined")] public sealed record Joined;
        [EventType("met")] public sealed record Met([Tag] int Shop, [Tag] int Customer);
        public readonly record struct CustomerId(int Value);
        public sealed record Shop { public static Shop Create(Paid e) => new(); public Shop Apply(Met e) => this; }
        public sealed record Customer
        {
            public static Customer Create(Joined e) => new();
            public Customer Apply(Paid e) => this;
            public Customer Apply(Met e) => this;
        }
        public sealed record Pay(int Shop, {{keyType}} Customer);
        public static class Handlers { public static Decision Handle(Pay c, Shop shop, {{parameter}}) => {{body}}; }
        """);
}
