using System.Net;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Scenarios;

namespace Daybook.Testing.Tests.Scenarios;

/// <summary>Scenarios of a reaction whose service fails: retries by the scenario's clock, and what follows them.</summary>
[Slow]
public sealed class FailingServiceTests
{
    private static readonly RetryPolicy s_hourly = new() { FirstDelay = TimeSpan.FromHours(1), MaxDelay = TimeSpan.FromHours(1) };
    private static readonly TimeSpan s_day = TimeSpan.FromDays(1);

    [Fact]
    public async Task Process_retries_when_its_clock_moves() => await Process(new Charging(failures: 2, s_hourly))
        .When(new Place("o1")).ThenSentNothing().ThenRetrying("busy")
        .After(TimeSpan.FromSeconds(1)).ThenSentNothing()
        .After(s_day).ThenSent(new Settle("o1", IsPaid: true));

    [Fact]
    public async Task Process_retries_and_then_compensates()
    {
        var charging = new Charging(failures: int.MaxValue, s_hourly) { CancelsIn = 3 };
        await Process(charging).When(new Place("o1")).After(s_day)
            .ThenSent(new Settle("o1", IsPaid: false)).ThenState<Order>("o1", order => order.IsPaid == false);
        Assert.Equal(3, charging.Calls);
    }

    [Fact]
    public async Task Process_that_ends_during_retries_must_expect_that()
    {
        static ProcessScenario Failing() => Process(new Charging(failures: int.MaxValue, s_hourly)).When(new Place("o1"));
        await Failing().ThenRetrying("busy");
        await FailsAsync(async () => await Failing().ThenSentNothing(), "when Place", "has not finished", "is retrying", "busy");
        await FailsAsync(async () => await Failing().ThenSent(new Settle("o1", true)), "did not send", "is retrying");
        await FailsAsync(async () => await Failing().ThenRetrying("declined"), "should be retrying after 'declined'", "busy");
    }

    [Fact]
    public async Task Process_expects_each_dead_letter_in_its_step()
    {
        static ProcessScenario Failing() => Process(new Charging(failures: 2, s_hourly with { MaxAttempts = 2, Then = GiveUp.DeadLetter }))
            .When(new Place("o1")).After(s_day);
        await Failing().ThenDeadLetter("busy").ThenSentNothing().When(new Place("o2")).ThenSent(new Settle("o2", true));
        await FailsAsync(async () => await Failing().ThenSentNothing(), "after 1.00:00:00", "not expected", "order/o1", "busy");
        await FailsAsync(async () => await Failing().ThenDeadLetter("declined"), "dead letter with 'declined'", "busy");
    }

    [Fact]
    public async Task Process_expects_parking_in_its_step()
    {
        static ProcessScenario Failing() => Process(new Charging(failures: 2, s_hourly with { MaxAttempts = 2 })).When(new Place("o1"));
        await Failing().After(s_day).ThenParked("busy").When(new Place("o2")).ThenSentNothing();
        await FailsAsync(async () => await Failing().After(s_day), "was parked", "busy");
        await FailsAsync(async () => await Failing().ThenParked("busy"), "should have been parked", "is retrying");
        Assert.Throws<ScenarioException>(() => Process(new Charging(0, s_hourly)).ThenParked("busy"));
    }

    [Fact]
    public async Task Concurrent_reaction_handles_other_streams_while_one_retries() =>
        await Process(new Charging(failures: 1, s_hourly) { Concurrency = 4 })
            .When(new Place("o1")).ThenSentNothing()
            .When(new Place("o2")).ThenSent(new Settle("o2", true))
            .After(s_day).ThenSent(new Settle("o1", true));

    [Fact]
    public async Task Reaction_is_retried_until_it_succeeds()
    {
        await Reaction(new Charging(failures: 4, s_hourly)).DeliveredTwice().ThenAttempts(5).ThenSent(new Settle("o1", true));
        await FailsAsync(async () => await Reaction(new Charging(failures: 1, s_hourly)).ThenAttempts(3), "3 attempts", "it made 2");
    }

    [Fact]
    public async Task Reaction_is_retried_until_it_gives_up()
    {
        var limited = s_hourly with { MaxAttempts = 3 };
        await Reaction(new Charging(int.MaxValue, limited)).ThenAttempts(3).ThenParked("busy");
        await Reaction(new Charging(int.MaxValue, limited with { Then = GiveUp.DeadLetter })).DeliveredTwice().ThenDeadLetter("busy");
        await FailsAsync(async () => await Reaction(new Charging(int.MaxValue, limited with { Then = GiveUp.DeadLetter })), "not expected");
        await FailsAsync(async () => await Reaction(new Charging(int.MaxValue, RetryPolicy.Default)), "has no limit", "busy");
    }

    [Fact, Soak]
    public async Task Attempt_that_hangs_is_retried_after_its_deadline() =>
        await Reaction(new Charging(failures: 1, s_hourly) { Hangs = true }).ThenAttempts(2).ThenSent(new Settle("o1", true));

    private static ProcessScenario Process(Charging charging) =>
        ProcessScenario.For(book => book.AddHandlers(typeof(OrderHandlers)).AddReaction<Charging>(), charging);

    private static ReactionScenario Reaction(Charging charging) =>
        ReactionScenario.For(charging, book => book.AddHandlers(typeof(OrderHandlers))).Given("order/o1", new Placed());

    private static async Task FailsAsync(Func<Task> scenario, params string[] parts)
    {
        var failure = await Assert.ThrowsAsync<ScenarioException>(scenario);
        Assert.All(parts, part => Assert.Contains(part, failure.Message, StringComparison.Ordinal));
    }

    [EventType("charged.placed")] public sealed record Placed;

    [EventType("charged.settled")] public sealed record Settled(bool IsPaid);

    public sealed record Order(bool? IsPaid)
    {
        public static Order Create(Placed e) => new(IsPaid: null);

        public Order Apply(Settled e) => this with { IsPaid = e.IsPaid };
    }

    public sealed record Place(string Order);

    public sealed record Settle(string Order, bool IsPaid);

    public static class OrderHandlers
    {
        public static Decision Handle(Place c, Order? order) => Decision.Emit(new Placed());

        public static Decision Handle(Settle c, Order order) => Decision.Emit(new Settled(c.IsPaid));
    }

    /// <summary>Calls a service whose first calls fail. It is its own container.</summary>
    [Reaction("charging")]
    private sealed class Charging(int failures, RetryPolicy retry) : IReaction, IServiceProvider
    {
        private int _calls;

        public int Calls => _calls;

        /// <summary>The attempt whose failure cancels the order.</summary>
        public int CancelsIn { get; init; } = int.MaxValue;

        public bool Hangs { get; init; }

        public int Concurrency { get; init; } = 1;

        public TimeSpan Deadline => Hangs ? TimeSpan.FromSeconds(3) : Timeout.InfiniteTimeSpan;

        public RetryPolicy Retry => retry;

        public object? GetService(Type serviceType) => serviceType == typeof(Charging) ? this : null;

        public bool Concerns(ProjectedEvent projected) => projected.Body is Placed;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            await Task.Yield();
            var isPaid = Interlocked.Increment(ref _calls) > failures;
            if (!isPaid && Hangs)
                await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
            if (!isPaid && context.Attempt < CancelsIn)
                throw new HttpRequestException("busy", null, HttpStatusCode.ServiceUnavailable);
            var order = context.Recorded.Stream.Value["order/".Length..];
            await context.SendAsync(new Settle(order, isPaid), cancellationToken: cancellationToken);
        }
    }
}
