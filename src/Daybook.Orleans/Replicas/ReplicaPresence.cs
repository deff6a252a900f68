using Daybook.Jobs;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;

namespace Daybook.Orleans.Replicas;

/// <summary>Holds this replica's lease from before its row is written until after the row marks it as dead. A lost lease is acquired
/// again.</summary>
internal sealed class ReplicaPresence(
    MemberStore store, ILocalSiloDetails self, Scheduler scheduler, [ClusterClock] TimeProvider time, SiloJobs jobs)
    : ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    private readonly JobSupervisor _jobs = jobs.NewScope(scheduler, time);
    private readonly Promise<bool> _acquired = new(scheduler);
    private volatile bool _hasLease;

    /// <summary>False if a running replica with the same address and generation has it.</summary>
    public bool HasLease => _hasLease;

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ReplicaPresence), ServiceLifecycleStage.RuntimeInitialize, StartAsync, StopAsync);

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        var patience = await store.OutlastLeaseAsync(cancellationToken).ConfigureAwait(false);
        var acquiring = _acquired.Task;
        var job = _jobs.Start(new("replica-lease") { Backoff = new(s_pause, s_pause) }, HoldAsync, jobs.Ended);
        for (var wasTaken = false; !acquiring.IsCompleted;)
        {
            await ((Task)acquiring).WaitAsync(wasTaken ? 4 * s_pause : patience, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            if (wasTaken && !acquiring.IsCompleted)
            {
                job.Stop(); // to take it later would keep the other one's row alive
                return;
            }
            wasTaken = !acquiring.IsCompleted && await IsTakenAsync(cancellationToken).ConfigureAwait(false);
        }
        await acquiring.ConfigureAwait(false);
    }

    private async Task<bool> IsTakenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await store.HasLeaseAsync(self.SiloAddress, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return false;
        }
    }

    private Task StopAsync(CancellationToken cancellationToken) => SiloJobs.StopAsync(_jobs, cancellationToken);

    private async ValueTask<NextRun> HoldAsync(Job job, CancellationToken stopping)
    {
        try
        {
            var lease = await store.AcquireAsync(self.SiloAddress, stopping).ConfigureAwait(false);
            await using var releasing = lease.ConfigureAwait(false);
            _hasLease = true;
            _acquired.TrySetResult(true);
            job.Progress.Idle();
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(lease.Lost, stopping);
            await scheduler.DelayAsync(Timeout.InfiniteTimeSpan, time, ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            job.Progress.Begin("acquiring a lost lease again");
            return NextRun.Now;
        }
        catch (Exception e) when (!_hasLease && (!stopping.IsCancellationRequested || jobs.Ended.IsCancellationRequested))
        {
            _acquired.TrySetException(e); // fails the start of the silo
            return NextRun.Done;
        }
    }
}
