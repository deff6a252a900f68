using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Testing.Simulation;

namespace Daybook.Core.Tests.Jobs;

public sealed class RemovalWatchTests
{
    [Fact]
    public void Revision_stops_resting_while_a_removal_waits_and_neither_is_stuck() => Run(async jobs =>
    {
        var (turn, parts) = (new RevisionTurn(jobs.Scheduler), 0);
        var revision = jobs.StartOnce(new("revision"), async (job, token) =>
        {
            using var held = await turn.EnterAsync(token).ConfigureAwait(false);
            for (; parts < 1000; parts++)
            {
                await PassAsync(jobs, seconds: 1, token).ConfigureAwait(false);
                await turn.PaceAsync(job.Pace.RestAsync, token).ConfigureAwait(false);
            }
        });
        await PassAsync(jobs, seconds: 40).ConfigureAwait(false);
        Assert.InRange(parts, 9, 10);

        var removal = StartRemoval(jobs, turn);
        await PassAsync(jobs, seconds: 400).ConfigureAwait(false);

        Assert.InRange(parts, 390, 410);
        AssertHealthy(revision);
        AssertHealthy(removal);
    });

    [Fact]
    public void Revision_that_hangs_is_reported_and_loses_the_turn_to_the_removal() => Run(async jobs =>
    {
        var turn = new RevisionTurn(jobs.Scheduler);
        var revision = jobs.StartOnce(new("revision"), async (_, token) =>
        {
            using var held = await turn.EnterAsync(token).ConfigureAwait(false);
            await PassAsync(jobs, seconds: 5000, token).ConfigureAwait(false);
        });
        await PassAsync(jobs, seconds: 1).ConfigureAwait(false);
        var removal = StartRemoval(jobs, turn);

        await PassAsync(jobs, seconds: 200).ConfigureAwait(false);
        Assert.True(revision.Status().IsStuck);
        AssertHealthy(removal);

        await PassAsync(jobs, seconds: 200).ConfigureAwait(false);
        Assert.False(removal.IsBusy);
    });

    [Fact]
    public void Long_scan_of_timers_is_neither_stuck_nor_cancelled() => Run(async jobs =>
    {
        var scan = jobs.StartOnce(new("scan"), async (_, token) =>
        {
            await foreach (var page in new TimerQueue(new EndlessTable(), default).PagesAsync(token).Take(100).ConfigureAwait(false))
                await PassAsync(jobs, seconds: 10 * page.Count, token).ConfigureAwait(false);
        });

        await PassAsync(jobs, seconds: 400).ConfigureAwait(false);

        AssertHealthy(scan);
    });

    [Fact]
    public void Long_scan_of_dead_letters_is_neither_stuck_nor_cancelled() => Run(async jobs =>
    {
        var letters = new LetterStore(new MemoryCoordinator());
        var scan = jobs.StartOnce(new("scan"), async (_, token) =>
        {
            for (var version = 0; version < 100; version++)
            {
                await letters.ReadAsync(LetterKey.Of("pay", new("order/7"), new(version), new(1)), token).ConfigureAwait(false);
                await PassAsync(jobs, seconds: 10, token).ConfigureAwait(false);
            }
        });

        await PassAsync(jobs, seconds: 400).ConfigureAwait(false);

        AssertHealthy(scan);
    });

    private static Job StartRemoval(JobSupervisor jobs, RevisionTurn turn) =>
        jobs.StartOnce(new("removal"), async (_, token) => (await turn.EnterAsync(token).ConfigureAwait(false)).Dispose());

    private static void AssertHealthy(Job job) => Assert.True(job.Status() is { State: JobState.Running, IsStuck: false, Failures: 0 });

    private static Task PassAsync(JobSupervisor jobs, int seconds, CancellationToken token = default) =>
        jobs.Scheduler.DelayAsync(TimeSpan.FromSeconds(seconds), jobs.Time, token);

    private static void Run(Func<JobSupervisor, Task> test)
    {
        var scheduler = new SimulatedScheduler(1);
        scheduler.Run(() => test(new JobSupervisor(scheduler, scheduler.Time)).WaitAsync(TimeSpan.FromHours(2), scheduler.Time));
    }

    private sealed class EndlessTable : IReadModel<TimerRow>
    {
        public ValueTask<TimerRow?> GetAsync(string key, CancellationToken cancellationToken = default) => default;

        public IAsyncEnumerable<KeyValuePair<string, TimerRow>> QueryAsync(
            string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
            AsyncEnumerable.Repeat(KeyValuePair.Create(from!, new TimerRow(Guid.Empty, default, 1, null)), 1);
    }
}
