using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Scenarios;

namespace Daybook.Core.Tests.Timers;

public sealed class ProcessScenarioTests
{
    private static ProcessScenario Orders => ProcessScenario.For(book => book.AddHandlers(typeof(OrderHandlers)).AddReaction<OrderSteps>());

    private static ProcessScenario Seats => ProcessScenario.For(book => book.AddHandlers(typeof(SeatHandlers)));

    [Fact]
    public async Task Process_runs_to_its_end_with_timeouts_and_compensation() => await Orders
        .When(new Place("plain", 10)).ThenSent(new Charge("plain", 10), new Confirm("plain"), new Ship("plain"))
        .ThenState<Order>("plain", order => order.Stage == Stage.Paid)
        .When(new Place("dear", 5000)).ThenSent(new Charge("dear", 5000)).ThenState<Order>("dear", order => order.Stage == Stage.Placed)
        .After(TimeSpan.FromMinutes(14)).ThenSentNothing()
        .After(TimeSpan.FromMinutes(1)).ThenSent(new Fail("dear", "not paid in time"), new Refund("dear"))
        .ThenState<Order>("dear", order => order.Stage == Stage.Failed);

    [Fact]
    public async Task Clock_stops_at_each_timer_on_the_way() => await Seats
        .When(new Repeat("a1", TimeSpan.FromHours(1)))
        .After(TimeSpan.FromHours(3.5)).ThenSent([.. Enumerable.Repeat(new Repeat("a1", TimeSpan.FromHours(1)), 3)])
        .When(new Buy("a1")).WhenRejected(new Hold("a1", "bob"), "taken");

    [Fact]
    public async Task What_differs_is_shown_with_its_step()
    {
        await ExpectAsync("when Place", "> Ship {\"order\":\"plain\"}",
            Orders.When(new Place("plain", 10)).ThenSent(new Charge("plain", 10), new Confirm("plain")));
        await ExpectAsync("after 00:15:00, at 2026-01-01 00:00:00Z", "does not satisfy seat => seat.Holder == \"ann\"",
            Seats.When(new Hold("a1", "ann")).After(TimeSpan.FromMinutes(15)).ThenState<Seat>("a1", seat => seat.Holder == "ann"));
        await ExpectAsync("when Buy", "should have been accepted", Seats.When(new Buy("a1")));
        await ExpectAsync("when Hold", "should have been rejected as 'taken'", Seats.WhenRejected(new Hold("a1", "ann"), "taken"));
    }

    [Fact]
    public async Task Reaction_that_fails_ends_the_scenario_with_the_line_that_failed() => await ExpectAsync(
        "no bell", nameof(ProcessScenarioTests) + ".cs:line",
        ProcessScenario.For(book => book.AddHandlers(typeof(SeatHandlers)).AddReaction<Bell>()).When(new Hold("a1", "ann")));

    private static async Task ExpectAsync(string step, string what, ProcessScenario scenario)
    {
        var error = await Assert.ThrowsAsync<ScenarioException>(async () => await scenario);
        Assert.Contains(step, error.Message, StringComparison.Ordinal);
        Assert.Contains(what, error.Message, StringComparison.Ordinal);
    }

    [Reaction("bell")]
    private sealed class Bell : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Held;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("no bell");
    }
}
