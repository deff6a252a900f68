using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Orleans.Supervision;
using Daybook.ZooKeeper;
using Daybook.ZooKeeper.Recipes;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Membership;

/// <summary>Tells this silo of every change of the table, and has silos declared dead whose session has ended.</summary>
internal sealed partial class ClusterWatch(
    ClusterNodes nodes, IClusterMembershipService members, ILocalSiloDetails self, [ClusterClock] TimeProvider time, SiloJobs jobs,
    ILogger<ClusterWatch> log)
    : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>How long a silo may be without a session: a living one whose session expired opens the next within this time.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly JobSupervisor _jobs = jobs.NewScope(nodes.Sessions.Options.Scheduler, time);
    private CachedSubtree? _table;

    private ClusterView View => ClusterView.Of(nodes, _table!.Current);

    /// <summary>Watches after Orleans has set up the table and before the silo joins:
    /// a joining silo waits for those that look active.</summary>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ClusterWatch), ServiceLifecycleStage.RuntimeGrainServices + 1, StartAsync, StopAsync);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _table = await nodes.WatchTableAsync(cancellationToken).ConfigureAwait(false);
        Job[] followers = [Follow("membership-refresh", RefreshAsync), Follow("membership-eviction", EvictAsync)];
        _jobs.Start(new("membership-watch"), (job, token) => WatchAsync(job, followers, token), jobs.Ended);
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await SiloJobs.StopAsync(_jobs, cancellationToken).ConfigureAwait(false);
        if (_table is { } table)
            await table.DisposeAsync().ConfigureAwait(false);
    }

    private Job Follow(string name, JobStep step) =>
        _jobs.Start(new(name) { First = NextRun.WhenWoken, Backoff = new(s_pause, s_pause) }, step, jobs.Ended);

    private async ValueTask<NextRun> WatchAsync(Job job, Job[] followers, CancellationToken stopping)
    {
        try
        {
            await foreach (var _ in _table!.SnapshotsAsync(stopping).ConfigureAwait(false))
            {
                Array.ForEach(followers, follower => follower.Wake());
                job.Progress.Idle();
            }
            return NextRun.Done;
        }
        catch (ZooKeeperException e) when (!stopping.IsCancellationRequested)
        {
            LogUnwatched(_log, e);
            return NextRun.Blocked($"{e.Message} Check the silo's access to ZooKeeper, and restart it.", Timeout.InfiniteTimeSpan);
        }
    }

    private async ValueTask<NextRun> RefreshAsync(Job job, CancellationToken stopping)
    {
        await members.Refresh(new MembershipVersion(View.Version), stopping).ConfigureAwait(false);
        return NextRun.WhenWoken;
    }

    /// <summary>
    /// Has the silos declared dead that are missing now and still after a while. If others write first, the table changes again, and
    /// everything is looked at again.
    /// </summary>
    private async ValueTask<NextRun> EvictAsync(Job job, CancellationToken stopping)
    {
        var missing = View.Missing.Where(silo => !silo.Equals(self.SiloAddress)).ToHashSet();
        if (missing.Count == 0)
            return NextRun.WhenWoken;
        await _jobs.Scheduler.DelayAsync(s_grace, time, stopping).ConfigureAwait(false);
        if (!_table!.IsCurrent)
            return NextRun.Blocked("ZooKeeper cannot be reached, so it is unknown which silos are missing.", s_pause);
        foreach (var silo in View.Missing.Where(missing.Contains))
        {
            LogMissing(_log, silo);
            await members.TryKill(silo).ConfigureAwait(false);
        }
        return NextRun.WhenWoken;
    }

    [LoggerMessage(3101, LogLevel.Warning, "Silo {Silo} has had no ZooKeeper session for too long and is declared dead.")]
    private static partial void LogMissing(ILogger log, SiloAddress silo);

    [LoggerMessage(3103, LogLevel.Error, "The membership table can no longer be watched. Orleans continues to poll it.")]
    private static partial void LogUnwatched(ILogger log, Exception failure);
}
