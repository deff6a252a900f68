using System.Collections.Concurrent;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>Lets one of several jobs do heavy work at a time. Those that wait count as stuck only if the one that works is.</summary>
internal sealed class JobTurns(Scheduler scheduler)
{
    private readonly AsyncLock _turn = new(scheduler);
    private readonly ConcurrentDictionary<Job, bool> _jobs = new();

    public async ValueTask RunAsync(Job job, PacedWork work, CancellationToken cancellationToken)
    {
        _jobs[job] = true;
        try
        {
            using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
            Heartbeat();
            job.Pace.Begin();
            var working = work(RestAsync).AsTask();
            await working.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (working.IsFaulted) // the next job would start at once
                await RestAsync(cancellationToken).ConfigureAwait(false);
            await working.ConfigureAwait(false);
        }
        finally
        {
            _jobs.TryRemove(job, out _);
        }

        async ValueTask RestAsync(CancellationToken token)
        {
            Heartbeat();
            await job.Pace.RestAsync(token).ConfigureAwait(false);
            Heartbeat();
        }
    }

    private void Heartbeat()
    {
        foreach (var (job, _) in _jobs)
            job.Progress.Heartbeat();
    }
}

/// <summary>Heavy work, which calls a function to rest between its parts.</summary>
internal delegate ValueTask PacedWork(Func<CancellationToken, ValueTask> rest);
