namespace Daybook.Analyzers.Tests;

public sealed class EventLockTests
{
    private const string Ordered = """
        using System;
        using System.Collections.Generic;
        using Daybook;
        public enum Way { Post, Van }
        public sealed record Line(string Item, int? Count) { public Line? Next { get; init; } }
        [EventType("shop.ordered.v1")] public sealed record Ordered(IReadOnlyList<Line> Lines, DateTimeOffset At, Way Way);
        """;

    private const string Locked =
        "shop.ordered.v1 { at: DateTimeOffset, lines: [{ count: int?, item: string, next: @1 }], way: enum(Post = 0, Van = 1) }";

    private const string LockedByFirstRelease =
        "shop.ordered.v1 { at: DateTimeOffset, lines: [{ count: int?, item: string, next: Line }], way: Way }";

    [Fact]
    public async Task Event_that_is_not_locked_is_found_and_its_line_added()
    {
        var code = Code.Of(Ordered, "# The events of the shop.\nshop.a.v1 { }\nshop.z.v1 { }\n");
        Assert.Equal([$"The shape of the event 'shop.ordered.v1' is not locked; add this line to daybook.events.lock: {Locked}"],
            await code.MessagesAsync("DAYBOOK009"));

        var mended = await code.FixedAsync();

        Assert.Empty(await mended!.FindingsAsync());
        Assert.Equal($"# The events of the shop.\nshop.a.v1 {{ }}\n{Locked}\nshop.z.v1 {{ }}\n", await mended.LockedAsync());
    }

    [Fact]
    public async Task Fix_keeps_the_line_ends_of_the_file()
    {
        var mended = await Code.Of(Ordered, "# The shop.\r\nshop.z.v1 { }").FixedAsync();
        Assert.Equal($"# The shop.\r\n{Locked}\r\nshop.z.v1 {{ }}\r\n", await mended!.LockedAsync());
    }

    [Theory]
    [InlineData("int? Count", "short? Count", "'Lines[].Count' is stored as int or null")]
    [InlineData("string Item", "string Article", "'Lines[].Article' is read from \"article\", but stored values have \"item\"")]
    [InlineData("Way Way", "Way Way, decimal Fee", "'Fee' is new")]
    [InlineData("{ Post, Van }", "{ Bike, Post, Van }", "stores Way.Van as 1, which would be read as Way.Post")]
    public async Task Changed_shape_is_found_and_only_replaced_on_demand(string old, string changed, string finding)
    {
        var code = Code.Of(Ordered.Replace(old, changed, StringComparison.Ordinal), Locked);
        Assert.Equal(["DAYBOOK008: Ordered"], await code.FindingsAsync());
        Assert.Contains(finding, Assert.Single(await code.MessagesAsync("DAYBOOK008")), StringComparison.Ordinal);
        var replaced = (await code.FixedAsync())!;
        Assert.Empty(await replaced.FindingsAsync());
        Assert.DoesNotContain(Locked, await replaced.LockedAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("int? Count", "long? Count")]
    [InlineData("Way Way", "Way Way, decimal Fee = 0")]
    [InlineData("{ Post, Van }", "{ Post, Van, Bike }")]
    public async Task Compatible_change_only_asks_for_another_line(string old, string changed) => Assert.Equal(
        ["DAYBOOK009: Ordered"], await Code.Of(Ordered.Replace(old, changed, StringComparison.Ordinal), Locked).FindingsAsync());

    [Fact]
    public async Task Rename_in_two_steps_is_found()
    {
        var removed = await Code.Of(Ordered.Replace("string Item, ", "", StringComparison.Ordinal), Locked).FixedAsync();
        var added = Code.Of(Ordered.Replace("string Item", "string? Article", StringComparison.Ordinal), await removed!.LockedAsync());
        Assert.Equal(["DAYBOOK008: Ordered"], await added.FindingsAsync());
    }

    [Fact]
    public async Task Line_of_the_first_release_still_guards()
    {
        var renamed = Code.Of(Ordered.Replace("string Item", "string Article", StringComparison.Ordinal), LockedByFirstRelease);
        Assert.Equal(["DAYBOOK008: Ordered"], await renamed.FindingsAsync());
    }

    [Fact]
    public async Task Dictionaries_derived_types_and_enums_by_name_are_locked()
    {
        var code = Code.Of("""
            using System.Collections.Generic;
            using System.Text.Json.Serialization;
            using Daybook;
            public enum Way { Post }
            [JsonDerivedType(typeof(Card), "card")] public abstract record Method;
            public sealed record Card([property: JsonConverter(typeof(JsonStringEnumConverter))] Way Way) : Method { public int Two => 2; }
            [EventType("paid")] public sealed record Paid(Method By, Dictionary<Way, byte[]> Proofs);
            """, "");
        Assert.EndsWith(
            "paid { by: { } by $type (card: { way: enum(Post = 0 as Post) }), proofs: [enum(Post = 0 as Post) => [byte]] }",
            Assert.Single(await code.MessagesAsync("DAYBOOK009")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("IReadOnlyList<Line> Lines, DateTimeOffset At", "DateTimeOffset At, Line[] Lines")]
    [InlineData("record Ordered", "record OrderArrived")]
    [InlineData("string Item", "string? Item")]
    public async Task Changes_that_are_stored_alike_are_left_alone(string old, string changed) =>
        Assert.Empty(await Code.Of(Ordered.Replace(old, changed, StringComparison.Ordinal), Locked).FindingsAsync());

    [Fact]
    public async Task Without_a_lock_file_nothing_is_compared() => Assert.Empty(await Code.Of(Ordered).FindingsAsync());
}
