namespace Daybook.Analyzers.Tests;

public sealed class StateTests
{
    [Theory]
    [InlineData("public int Count { get; set; }", "make its setter init, and return a new state from Apply")]
    [InlineData("public List<string> Count { get; init; } = [];", "make it an ImmutableList or ImmutableArray")]
    [InlineData("public IReadOnlyList<string> Count { get; init; } = [];", "make it an ImmutableList or ImmutableArray")]
    [InlineData("public string[] Count { get; init; } = [];", "make it an ImmutableList or ImmutableArray")]
    [InlineData("public DateTime Count { get; init; }", "make it a DateTimeOffset")]
    public async Task State_that_can_be_changed_is_found(string member, string cure) => Assert.Equal(
        [$"'Count' is mutable, so the book copies the whole state 'Item' for each command; {cure}"],
        await State(member).MessagesAsync("DAYBOOK007"));

    [Theory]
    [InlineData("public int Count { get; init; }")]
    [InlineData("public System.Collections.Immutable.ImmutableList<string> Count { get; init; } = [];")]
    [InlineData("public IEnumerable<int> Count => [1, 2];")]
    [InlineData("[System.Text.Json.Serialization.JsonIgnore] public List<int> Count { get; set; } = [];")]
    [InlineData("public Dictionary<string, int> Count { get; init; } = [];")] // no other type would spare the copies
    public async Task Other_states_are_left_alone(string member) => Assert.Empty(await State(member).FindingsAsync());

    [Fact]
    public async Task Types_that_are_no_state_are_left_alone() =>
        Assert.Empty(await Code.Of(Code.Accounts + "public sealed class View { public int Count { get; set; } public List<int> All { " +
            "get; } = []; }").FindingsAsync());

    private static Code State(string member) => Code.Of(Code.Accounts + $$"""
        public sealed record Item
        {
            {{member}}
            public static Item Create(Opened e) => new();
        }
        """);
}
