using Daybook.Core.Tests.Timers;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Reactions;

/// <summary>A reaction meets an event that it may need, but does not know.</summary>
public sealed class UnknownEventTests
{
    [Fact]
    public void Unregistered_event_parks_a_reaction_until_it_is_ignored_unless_that_takes_raw_events() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(Release);
        await book.AppendAsync("sensor/17", "reading");
        await book.SendAsync(new Hold("a1", "ann"));
        await book.WaitAsync(1);
        Assert.Equal(["raw reading", "raw hall.held"], book.Notes);
        Assert.Matches("'reading' is registered.*Ignore", book.StatusOf("reaction:typed").Error);

        await book.OpenAsync(builder => Release(builder).Ignore("reading"));
        await book.WaitAsync(1);

        Assert.Equal("typed", book.Notes[^1]);

        static DaybookBuilder Release(DaybookBuilder builder) => Seats(builder).AddReaction<Typed>().AddReaction<Raw>();
    });

    [Fact]
    public void Reaction_that_may_handle_redactions_parks_if_it_fails_at_one() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(builder => Seats(builder).AddReaction<Dispatching>());
        await book.SendAsync(new Hold("a1", "ann"));

        await book.Book.Admin.RedactAsync(new RedactionRequest(new StreamId("seat/a1"), [1], [new("by")], "a mistake"));
        await book.WaitAsync(1);

        Assert.Equal(ProjectionState.Parked, book.StatusOf("reaction:dispatching").State);
        Assert.Contains("add [ReceivesEngineEvents]", book.StatusOf("reaction:dispatching").Error, StringComparison.Ordinal);
    });

    private static DaybookBuilder Seats(DaybookBuilder builder) => builder.AddHandlers(typeof(SeatHandlers)).AddTimers();

    [Reaction("typed")]
    private sealed class Typed(List<string> notes) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Held;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            notes.Add("typed");
            return default;
        }
    }

    [Reaction("raw")]
    private sealed class Raw(List<string> notes) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Held or RecordedEvent;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            notes.Add($"raw {context.Recorded.Type}");
            return default;
        }
    }

    [Reaction("dispatching")]
    private sealed class Dispatching : IReaction
    {
        private readonly Action<object> _handle = body => Assert.IsType<Held>(body);

        public bool Concerns(ProjectedEvent projected) => true;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            _handle(context.Event);
            return default;
        }
    }
}
