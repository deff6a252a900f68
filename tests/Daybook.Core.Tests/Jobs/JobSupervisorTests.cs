using Daybook.Jobs;
using Daybook.Testing.Simulation;

namespace Daybook.Core.Tests.Jobs;

public sealed class JobSupervisorTests
{
    private static readonly JobOptions s_work = new("work");

    [Fact]
    public void Wake_during_a_step_causes_exactly_one_more() => Run(async jobs =>
    {
        var steps = 0;
        jobs.Start(s_work, (job, _) =>
        {
            for (var wakes = ++steps == 1 ? 3 : 0; wakes > 0; wakes--)
                job.Wake();
            return new(NextRun.WhenWoken);
        });

        await jobs.IdleAsync().ConfigureAwait(false);

        Assert.Equal(2, steps);
    });

    [Fact]
    public void Failing_job_backs_off_however_often_it_is_woken_and_forgets_the_message_when_it_recovers() => Run(async jobs =>
    {
        var (steps, isBroken) = (0, true);
        var job = jobs.Start(
            s_work with { LogFailure = _ => throw new IOException("The log is full.") },
            (_, _) => ++steps > 0 && isBroken ? throw new FormatException("Card 4000") : new(NextRun.WhenWoken));
        for (var second = 0; second < 31; second++, job.Wake())
        {
            Assert.False(second < 30 && job.Status().IsStuck);
            await PassAsync(jobs, seconds: 1).ConfigureAwait(false);
        }
        Assert.True(job.Status() is { IsStuck: true, State: JobState.Failing, LastSuccess: null });
        Assert.Equal("FormatException: Card 4000", job.Status().LastError);
        Assert.InRange(steps, 5, 10);

        isBroken = false;
        await jobs.IdleAsync().ConfigureAwait(false);

        Assert.True(job.Status() is { IsStuck: false, Reason: null, LastError: nameof(FormatException), LastSuccess: not null });
    });

    [Theory, InlineData(false), InlineData(true)]
    public void Heartbeats_keep_a_long_step_healthy_but_do_not_hide_that_it_is_blocked(bool isBlocked) => Run(async jobs =>
    {
        var job = jobs.Start(s_work, async (_, token) =>
        {
            for (var part = 0; part < 50; part++, Job.Heartbeat())
                await PassAsync(jobs, seconds: 10, token).ConfigureAwait(false);
            return isBlocked ? NextRun.Blocked("A reaction is behind.", TimeSpan.FromSeconds(1)) : NextRun.Now;
        });

        await PassAsync(jobs, seconds: 900).ConfigureAwait(false);

        Assert.Equal((isBlocked, 0L), (job.Status().IsStuck, job.Status().Failures));
    });

    [Fact]
    public void Silent_step_is_cancelled_with_a_growing_limit_so_that_a_slow_one_finishes() => Run(async jobs =>
    {
        var attempts = 0;
        jobs.StartOnce(s_work, (_, token) => PassAsync(jobs, seconds: 900 + ++attempts, token));

        await jobs.IdleAsync().ConfigureAwait(false);

        Assert.Equal(3, attempts);
        Assert.Empty(jobs.Status());
    });

    [Fact]
    public void Step_that_ignores_its_cancellation_needs_a_restart_and_does_not_block_the_end() => Run(async jobs =>
    {
        var job = jobs.StartOnce(s_work, (_, _) => new TaskCompletionSource().Task);

        await PassAsync(jobs, seconds: 590).ConfigureAwait(false);
        Assert.True(job.Status() is { IsStuck: true, NeedsRestart: false });
        await PassAsync(jobs, seconds: 40).ConfigureAwait(false);
        Assert.True(job.Status().NeedsRestart);

        await jobs.DisposeAsync().ConfigureAwait(false);
        Assert.Empty(jobs.Status());
    });

    [Fact]
    public void Failure_of_attached_work_restarts_the_step() => Run(async jobs =>
    {
        var steps = 0;
        var job = jobs.Start(s_work, async (job, token) =>
        {
            if (++steps == 1)
            {
                job.Attach(Task.FromException(new FormatException()));
                await PassAsync(jobs, seconds: 100, token).ConfigureAwait(false);
            }
            return NextRun.WhenWoken;
        });

        await jobs.IdleAsync().ConfigureAwait(false);

        Assert.Equal((2, nameof(FormatException)), (steps, job.Status().LastError));
    });

    [Fact]
    public void Work_that_a_job_never_notices_is_stuck_at_the_first_probe() => Run(async jobs =>
    {
        var job = jobs.Start(s_work with { First = NextRun.WhenWoken, HasWork = () => true }, (_, _) => new(NextRun.WhenWoken));

        await PassAsync(jobs, seconds: 50).ConfigureAwait(false);

        Assert.True(job.Status().IsStuck);
    });

    [Fact]
    public void Idleness_covers_work_that_is_handed_to_another_scope_and_ends_with_a_lifetime() => Run(async jobs =>
    {
        using var ownership = new CancellationTokenSource();
        var second = jobs.NewScope().Start(s_work with { First = NextRun.WhenWoken }, (_, _) => throw new IOException(), ownership.Token);
        jobs.Start(s_work, (_, _) =>
        {
            second.Wake();
            return new(NextRun.Done);
        });
        var idle = jobs.IdleAsync().AsTask();

        await jobs.SettledAsync().ConfigureAwait(false);
        Assert.Equal((JobState.Failing, false), (Assert.Single(jobs.Status()).State, idle.IsCompleted));

        await jobs.Scheduler.CancelAsync(ownership).ConfigureAwait(false);
        await idle.ConfigureAwait(false);
    });

    [Fact]
    public void Job_that_reports_idleness_before_each_failure_is_still_stuck() => Run(async jobs =>
    {
        var job = jobs.Start(s_work, (job, _) =>
        {
            job.Progress.Idle();
            throw new IOException();
        });

        await PassAsync(jobs, seconds: 40).ConfigureAwait(false);

        Assert.True(job.Status().IsStuck);
    });

    [Fact]
    public void Retry_that_gets_much_further_than_the_failed_attempt_is_not_stuck() => Run(async jobs =>
    {
        var attempts = 0;
        var job = jobs.StartOnce(s_work, async (_, token) =>
        {
            for (var parts = ++attempts == 1 ? 3 : 200; parts > 0; parts--, Job.Heartbeat())
                await PassAsync(jobs, seconds: 1, token).ConfigureAwait(false);
            throw new IOException();
        });

        await PassAsync(jobs, seconds: 150).ConfigureAwait(false);
        Assert.False(job.Status().IsStuck);
        await PassAsync(jobs, seconds: 300).ConfigureAwait(false);
        Assert.True(job.Status().IsStuck);
    });

    [Fact]
    public void Step_that_waits_for_another_job_is_neither_stuck_nor_cancelled() => Run(async jobs =>
    {
        var job = jobs.StartOnce(s_work, async (_, token) =>
        {
            using var unwatched = Job.SuspendWatch();
            await PassAsync(jobs, seconds: 1000, token).ConfigureAwait(false);
        });

        await PassAsync(jobs, seconds: 900).ConfigureAwait(false);

        Assert.True(job.Status() is { State: JobState.Running, IsStuck: false, Failures: 0 });
    });

    [Fact]
    public void Job_that_waits_for_its_turn_behind_a_waiting_one_is_not_stuck() => Run(async jobs =>
    {
        var turns = new JobTurns(jobs.Scheduler);
        var both = Enumerable.Range(0, 2).Select(_ => jobs.StartOnce(s_work, (job, token) => turns.RunAsync(job, async _ =>
        {
            using var unwatched = Job.SuspendWatch();
            await PassAsync(jobs, seconds: 1000, token).ConfigureAwait(false);
        }, token).AsTask())).ToList();

        await PassAsync(jobs, seconds: 900).ConfigureAwait(false);

        Assert.All(both, job => Assert.True(job.Status() is { State: JobState.Running, IsStuck: false, Failures: 0 }));
    });

    [Fact]
    public void Scope_waits_for_the_step_of_a_job_that_was_stopped_before() => Run(async jobs =>
    {
        var scope = jobs.NewScope();
        var job = scope.StartOnce(s_work, (_, _) => PassAsync(jobs, seconds: 5, CancellationToken.None));
        await PassAsync(jobs, seconds: 1).ConfigureAwait(false);

        job.Stop();
        await scope.DisposeAsync().ConfigureAwait(false);

        Assert.False(job.IsRunning);
    });

    private static Task PassAsync(JobSupervisor jobs, int seconds, CancellationToken token = default) =>
        jobs.Scheduler.DelayAsync(TimeSpan.FromSeconds(seconds), jobs.Time, token);

    private static void Run(Func<JobSupervisor, Task> test)
    {
        var scheduler = new SimulatedScheduler(1);
        scheduler.Run(() => test(new JobSupervisor(scheduler, scheduler.Time)).WaitAsync(TimeSpan.FromHours(2), scheduler.Time));
    }
}
