using Daybook.Core.Log;
using Daybook.Scheduling;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Simulation;

public sealed class SimulatedSchedulerTests
{
    [Fact]
    public void The_same_seed_gives_the_same_run_and_another_one_another()
    {
        var runs = Enumerable.Range(1, 5).Select(seed => (First: Crowd(seed), Second: Crowd(seed))).ToList();

        Assert.All(runs, run => Assert.Equal(run.First, run.Second));
        Assert.Equal(5, runs.Select(run => run.First.Order).Distinct().Count());
        Assert.Equal(5, runs.Select(run => run.First.Trace).Distinct().Count());
    }

    [Fact]
    public void Nothing_continues_on_another_thread()
    {
        var threads = new HashSet<int>();
        var scheduler = new SimulatedScheduler(1);

        scheduler.Run(() => CrowdAsync(scheduler, _ => threads.Add(Environment.CurrentManagedThreadId)));

        Assert.Single(threads);
    }

    [Fact]
    public void Violated_invariant_fails_the_run_even_if_the_engine_recovers()
    {
        var failure = Assert.Throws<SimulationException>(() => new SimulatedScheduler(1).Run(() =>
        {
            Assert.Throws<InvalidOperationException>(() => Invariant.Holds(false, "offsets are dense"));
            return Task.CompletedTask;
        }));

        Assert.Contains("offsets are dense", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_day_passes_in_no_time_and_timers_fire_in_order()
    {
        var scheduler = new SimulatedScheduler(1);
        List<int> set = [24, 1, 12];
        List<int> fired = [];

        scheduler.Run(() => Task.WhenAll(set.Select(async hours =>
        {
            await Task.Delay(TimeSpan.FromHours(hours), scheduler.Time).ConfigureAwait(false);
            fired.Add(hours);
        })));

        Assert.Equal([1, 12, 24], fired);
    }

    [Theory, InlineData(0), InlineData(7)]
    public void Each_work_item_takes_the_work_time(int microseconds)
    {
        var scheduler = new SimulatedScheduler(1) { WorkTime = TimeSpan.FromMicroseconds(microseconds) };
        var start = scheduler.Time.GetTimestamp();
        var elapsed = TimeSpan.MinValue;

        scheduler.Run(async () =>
        {
            for (var i = 0; i < 3; i++)
                await scheduler.YieldAsync().ConfigureAwait(false);
            elapsed = scheduler.Time.GetElapsedTime(start);
        });

        Assert.Equal(TimeSpan.FromMicroseconds(3 * microseconds), elapsed);
    }

    [Fact]
    public void A_periodic_timer_goes_on_until_it_is_disposed()
    {
        var scheduler = new SimulatedScheduler(1);
        var fired = 0;

        scheduler.Run(async () =>
        {
            await using (scheduler.Time.CreateTimer(_ => fired++, null, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2)))
                await Task.Delay(TimeSpan.FromSeconds(6), scheduler.Time).ConfigureAwait(false);
            await Task.Delay(TimeSpan.FromSeconds(6), scheduler.Time).ConfigureAwait(false);
        });

        Assert.Equal(3, fired);
    }

    [Fact]
    public void Work_that_leaves_the_thread_ends_the_run_and_shows_where()
    {
        var scheduler = new SimulatedScheduler(1);

        var failure = Assert.Throws<SimulationException>(() => scheduler.Run(async () =>
        {
            _ = LeaveAsync();
            await new Signal(scheduler).WaitForAsync(() => false).ConfigureAwait(false);
        }));

        Assert.Contains(nameof(LeaveAsync), failure.Message, StringComparison.Ordinal);

        async Task LeaveAsync()
        {
            await Task.Yield();
            await scheduler.YieldAsync().ConfigureAwait(false);
        }
    }

    [Fact]
    public void A_program_that_waits_for_nothing_is_reported()
    {
        var scheduler = new SimulatedScheduler(1);

        var failure = Assert.Throws<SimulationException>(() => scheduler.Run(() => new Promise<int>(scheduler).Task));

        Assert.Contains("will never complete", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void What_the_program_throws_is_thrown() =>
        Assert.Throws<TimeoutException>(() => new SimulatedScheduler(1).Run(() => throw new TimeoutException()));

    private static (string Order, ulong Trace) Crowd(int seed)
    {
        var scheduler = new SimulatedScheduler(seed);
        List<int> order = [];
        scheduler.Run(() => CrowdAsync(scheduler, order.Add));
        return (string.Join(' ', order), scheduler.Trace);
    }

    /// <summary>Twenty callers that use everything there is to wait for.</summary>
    private static async Task CrowdAsync(SimulatedScheduler scheduler, Action<int> visit)
    {
        var (turn, changed, entered) = (new AsyncLock(scheduler), new Signal(scheduler), 0);
        using var stop = new CancellationTokenSource();
        var callers = Enumerable.Range(0, 20).Select(CallAsync).ToList();
        await changed.WaitForAsync(() => entered == 20).ConfigureAwait(false);
        await scheduler.CancelAsync(stop).ConfigureAwait(false);
        await Task.WhenAll(callers).ConfigureAwait(false);

        async Task CallAsync(int caller)
        {
            await scheduler.YieldAsync().ConfigureAwait(false);
            using (await turn.EnterAsync().ConfigureAwait(false))
            {
                visit(caller);
                await Task.Delay(TimeSpan.FromMilliseconds(caller), scheduler.Time).ConfigureAwait(false);
                entered++;
                changed.Raise();
            }
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => changed.WaitForAsync(() => false, stop.Token).AsTask())
                .ConfigureAwait(false);
            visit(caller);
        }
    }
}
