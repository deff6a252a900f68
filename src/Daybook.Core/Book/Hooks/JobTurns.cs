using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>Lets one of several jobs do heavy work at a time. Those that wait are never stuck: the one that works reports that.</summary>
internal sealed class JobTurns(Scheduler scheduler)
{
    private readonly AsyncLock _turn = new(scheduler);

    public async ValueTask RunAsync(Job job, PacedWork work, CancellationToken cancellationToken)
    {
        using var turn = await EnterAsync(job, cancellationToken).ConfigureAwait(false);
        job.Pace.Begin();
        var working = work(job.Pace.RestAsync).AsTask();
        await working.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (working.IsFaulted) // the next job would start at once
            await job.Pace.RestAsync(cancellationToken).ConfigureAwait(false);
        await working.ConfigureAwait(false);
    }

    private async ValueTask<IDisposable> EnterAsync(Job job, CancellationToken cancellationToken)
    {
        using var unwatched = job.Progress.SuspendWatch();
        return await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>Heavy work, which calls a function to rest between its parts.</summary>
internal delegate ValueTask PacedWork(Func<CancellationToken, ValueTask> rest);
