namespace Daybook.Analyzers.Tests;

public sealed class EventNameTests
{
    [Theory]
    [InlineData("Decision.Emit(new TransferSent(5))")]
    [InlineData("Decision.Nothing.And(new TransferSent(5))")]
    [InlineData("Decision.On(c.Account).Emit(new TransferSent(5))")]
    public async Task Emitted_event_without_a_name_is_found_and_named(string decision)
    {
        var code = Code.Of(Handler("public sealed record TransferSent(decimal Amount);", decision));
        Assert.Equal(["DAYBOOK006: new TransferSent(5)"], await code.FindingsAsync());

        var mended = await code.FixedAsync();

        Assert.Empty(await mended!.FindingsAsync());
        Assert.Contains("[EventType(\"bank.transfer-sent.v1\")]", await mended.TextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Folded_event_without_a_name_is_found_and_named()
    {
        var code = Code.Of("""
            using Daybook;
            namespace Acme.Stock;
            public sealed record Counted(int Count);
            public sealed record Count(string Item);
            public sealed record Item(int Count)
            {
                public static Item Create(Counted e) => new(e.Count);
            }
            public static class Handlers
            {
                public static Decision Handle(Count c, Item? item) => Decision.Nothing;
            }
            """);
        Assert.Equal(["DAYBOOK006: e"], await code.FindingsAsync());
        Assert.Contains("[EventType(\"stock.counted.v1\")]", await (await code.FixedAsync())!.TextAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[EventType(\"bank.sent.v1\")] public sealed record Sent(int Amount);", "Decision.Emit(new Sent(5))")]
    [InlineData("public abstract record Moved; [EventType(\"bank.sent.v1\")] public sealed record Sent : Moved; ",
        "Decision.Emit((Moved)new Sent())")]
    [InlineData("public record Moved; [EventType(\"bank.sent.v1\")] public sealed record Sent : Moved; ",
        "Decision.Emit((Moved)new Sent())")]
    [InlineData("public static class Any { public static object Event => new Opened(default, default); }", "Decision.Emit(Any.Event)")]
    [InlineData("", "Decision.Emit(new EventData(\"bank.sent.v1\", new byte[2]))")]
    [InlineData("public sealed record Note { public static Note Create(string text) => new(); public Note Apply(Note other) => other; }",
        "Decision.Nothing")]
    public async Task Other_values_are_left_alone(string type, string decision) =>
    Assert.Empty(await Code.Of(Handler(type, decision)).FindingsAsync());

    private static string Handler(string type, string decision) =>
        Code.Accounts + type + $"\npublic static class Handlers {{ public static Decision Handle(Open c, Account? account) " +
            $"=> {decision}; }}";
}
