using Daybook.Testing.Scenarios;

namespace Daybook.Testing.Tests.Scenarios;

/// <summary>Scenarios of several commands, over time, with results: seats that are held for a quarter of an hour.</summary>
[Slow]
public sealed class SeatScenarioTests
{
    private static readonly DateTimeOffset s_noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan s_quarter = TimeSpan.FromMinutes(15);

    private static ScenarioThen HeldByAnn => Scenario.For(typeof(SeatHandlers)).At(s_noon)
        .When(new Hold("a1", "ann")).Then("a1", new Held("ann", s_noon + s_quarter)).ThenResult(new Ticket(1));

    [Fact]
    public async Task Each_command_is_checked_at_its_time_also_under_faults() => await HeldByAnn
        .After(TimeSpan.FromMinutes(14)).When(new Hold("a1", "bob")).ThenRejected("taken")
        .At(s_noon + s_quarter).When(new Hold("a1", "bob")).ThenResult(new Ticket(2)).ThenState<Seat>("a1", seat => seat.Holder == "bob")
        .When(new Hold("a1", "bob")).Then("a1", new Held("bob", s_noon + (2 * s_quarter))).ThenResult(new Ticket(3))
        .UnderFaults(seeds: Tier.Size(40, soak: 200));

    [Fact]
    public async Task Events_are_given_between_commands() => await HeldByAnn
        .After(TimeSpan.Zero).Given("a1", new Held("eve", s_noon)).When(new Hold("a1", "bob")).ThenResult(new Ticket(3))
        .UnderFaults(seeds: Tier.Size(20, soak: 50));

    [Fact]
    public async Task Later_command_that_ends_otherwise_is_named_with_its_time()
    {
        var failure = await Assert.ThrowsAsync<ScenarioException>(async () =>
            await HeldByAnn.After(TimeSpan.FromMinutes(1)).When(new Hold("a1", "bob")).ThenNothing().When(new Hold("b1", "bob"))
                .ThenNothing());
        Assert.Equal("""
            The scenario did not end as expected.
            given
                seat/a1: 1 event
                seat/b1: no events
            when (command 2, at 2026-05-01 12:01:00Z)
                Hold { Seat = a1, By = bob }
            expected
              > accepted
            actual
              > rejected: taken

            """.ReplaceLineEndings("\n"), failure.Message);
    }

    [Fact]
    public async Task Wrong_result_is_shown_beside_the_right_one()
    {
        var failure = await Assert.ThrowsAsync<ScenarioException>(async () => await HeldByAnn.ThenResult(new Ticket(2)));
        Assert.Contains("""  > result {"number":2}""", failure.Message, StringComparison.Ordinal);
        Assert.Contains("""  > result {"number":1}""", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Scenario_that_names_no_time_begins_with_the_year_2026() => await Scenario.For(typeof(SeatHandlers))
        .When(new Hold("a1", "ann")).Then("a1", new Held("ann", new DateTimeOffset(2026, 1, 1, 0, 15, 0, TimeSpan.Zero)));

    [Fact]
    public void Clock_does_not_go_back()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => HeldByAnn.At(s_noon.AddTicks(-1)));
        Assert.Throws<ArgumentOutOfRangeException>(() => HeldByAnn.After(TimeSpan.FromTicks(-1)));
        Assert.Throws<ArgumentOutOfRangeException>(() => HeldByAnn.After(TimeSpan.MaxValue));
    }

    private sealed record Hold(string Seat, string By);

    private sealed record Ticket(int Number);

    [EventType("seat.held")]
    private sealed record Held(string By, DateTimeOffset Until);

    private sealed record Seat(string Holder, DateTimeOffset Until, int Holds)
    {
        public static Seat Create(Held e) => new(e.By, e.Until, 1);

        public Seat Apply(Held e) => new(e.By, e.Until, Holds + 1);
    }

    private static class SeatHandlers
    {
        public static Decision<Ticket> Handle(Hold c, Seat? seat, CommandContext context) =>
            seat is not null && seat.Holder != c.By && seat.Until > context.Time
                ? Decision.Reject("taken")
                : Decision.Emit(new Held(c.By, context.Time + s_quarter)).Return(new Ticket((seat?.Holds ?? 0) + 1));
    }
}
