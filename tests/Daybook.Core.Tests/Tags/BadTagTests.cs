using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.States;

namespace Daybook.Core.Tests.Tags;

/// <summary>Tags that cannot be: refused when the book is built, or with the decision that emits them.</summary>
[SuppressMessage("Design", "CA1000", Justification = "States and handlers of each event type.")]
public sealed class BadTagTests
{
    [Theory]
    [InlineData("", "NoteWritten.Writer", "empty")]
    [InlineData("\u0001", "NoteWritten.Writer", "U+0001")]
    [InlineData("long", "NoteWritten.Writer", "307 characters")]
    [InlineData("null", "NoteWritten.Labels", "null")]
    [InlineData("no list", "NoteWritten.Labels", "no list")]
    [InlineData("many", "102 aggregates")]
    public async Task J10_tag_that_names_no_aggregate_fails_its_command(string what, params string[] named)
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(NoteHandlers)).OpenAsync();
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(what switch
        {
            "long" => new WriteNote("n", new string('x', 300), []),
            "null" => new WriteNote("n", null, [null!]),
            "no list" => new WriteNote("n", null, default(ImmutableArray<string>)),
            "many" => new WriteNote("n", "ada", [.. Enumerable.Range(0, 100).Select(i => $"{i}")]),
            _ => new WriteNote("n", what, []),
        }));
        Assert.Equal(ErrorCode.HandlerFailed, refused.Code);
        Assert.All(["WriteNote", .. named], text => Assert.Contains(text, refused.Message, StringComparison.Ordinal));
        Assert.Equal(0, await book.Streams.ReadAllAsync().CountAsync());
    }

    [Theory]
    [InlineData(typeof(Misspelt), nameof(Misspelt), "no state has the category 'roon'")]
    [InlineData(typeof(Unseen), nameof(Unseen), "'lift'", "no method")]
    [InlineData(typeof(WithoutText), "'WithoutText.Room'", "cannot be the key")]
    [InlineData(typeof(WithoutProperties), nameof(WithoutProperties), "names no properties")]
    [InlineData(typeof(WithoutSuch), nameof(WithoutSuch), "'Floor'")]
    [InlineData(typeof(TwiceNamed), nameof(TwiceNamed), "'Room' names properties")]
    [InlineData(typeof(Ambiguous), nameof(Ambiguous), "2 states", nameof(EastWing), nameof(WestWing), "AddAggregate")]
    public Task Tag_that_cannot_be_used_is_refused_when_the_book_is_built(Type @event, params string[] named) =>
        Refused.WithAsync(typeof(RoomHandlers<>).MakeGenericType(@event), named);

    [Fact]
    public Task Handler_that_asks_for_tags_which_no_event_has_is_refused() =>
        Refused.WithAsync(typeof(AskingInVain), nameof(Enter), "Lift", "by 2 properties, and no event has such a tag");

    public sealed record Enter(string Room, string Lift);

    [Aggregate("room")]
    public sealed record Room<TEvent>(int Guests)
    {
        public static Room<TEvent> Create(TEvent e) => new(1);
    }

    public sealed record Lift(int Guests)
    {
        public static Lift Create(Moved e) => new(1);
    }

    public static class RoomHandlers<TEvent>
    {
        public static Decision Handle(Enter c, Room<TEvent>? room, Lift? lift) => Decision.Nothing;
    }

    public static class AskingInVain
    {
        public static Decision Handle(Enter c, [KeyedBy(nameof(Enter.Room), nameof(Enter.Lift))] Lift? lift) => Decision.Nothing;
    }

    [EventType("bad-tags.moved")]
    public sealed record Moved([Tag] string Lift);

    [EventType("bad-tags.1")]
    public sealed record Misspelt([Tag("roon")] string Room);

    [EventType("bad-tags.2")]
    public sealed record Unseen([Tag] string Lift);

    [EventType("bad-tags.3")]
    public sealed record WithoutText([Tag] Uri Room);

    [EventType("bad-tags.4"), Tag]
    public sealed record WithoutProperties(string Room);

    [EventType("bad-tags.5"), Tag("room", "Floor")]
    public sealed record WithoutSuch(string Room);

    [EventType("bad-tags.6")]
    public sealed record TwiceNamed([Tag("room", "Room")] string Room);

    [EventType("bad-tags.7")]
    public sealed record Ambiguous([Tag("wing")] string Room);

    [Aggregate("wing")]
    public sealed record EastWing(int Rooms)
    {
        public static EastWing Create(Ambiguous e) => new(1);
    }

    [Aggregate("wing")]
    public sealed record WestWing(int Rooms)
    {
        public static WestWing Create(Ambiguous e) => new(1);
    }
}
