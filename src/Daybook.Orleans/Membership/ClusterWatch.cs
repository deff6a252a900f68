using Daybook.Diagnostics;
using Daybook.Scheduling;
using Daybook.ZooKeeper;
using Daybook.ZooKeeper.Recipes;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Membership;

/// <summary>Tells this silo of every change of the table, and has silos declared dead whose session has ended.</summary>
internal sealed partial class ClusterWatch(
    ClusterNodes nodes, IClusterMembershipService members, ILocalSiloDetails self, TimeProvider time, ILogger<ClusterWatch> log)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    /// <summary>How long a silo may be without a session: a living one whose session expired opens the next within this time.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly CancellationTokenSource _stop = new();
    private CachedSubtree? _table;
    private Task _watching = Task.CompletedTask;

    private Scheduler Scheduler => nodes.Sessions.Options.Scheduler;

    /// <summary>Watches after Orleans has set up the table and before the silo joins:
    /// a joining silo waits for those that look active.</summary>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ClusterWatch), ServiceLifecycleStage.RuntimeGrainServices + 1, StartAsync, StopAsync);

    public void Dispose() => _stop.Dispose();

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _table = await CachedSubtree.OpenAsync(nodes.Sessions, nodes.Table, cancellationToken).ConfigureAwait(false);
        _watching = Task.WhenAll(WatchAsync(RefreshAsync), WatchAsync(EvictAsync));
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await Scheduler.CancelAsync(_stop).ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
        if (_table is { } table)
            await table.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Does something at every change, again until it is done.</summary>
    private async Task WatchAsync(Func<ClusterView, Task<bool>> changed)
    {
        await Scheduler.YieldAsync().ConfigureAwait(false);
        var failures = new ConditionLog(time);
        try
        {
            await foreach (var snapshot in _table!.SnapshotsAsync(_stop.Token).ConfigureAwait(false))
            {
                while (!await TryAsync(changed, snapshot, failures).ConfigureAwait(false))
                    await Scheduler.DelayAsync(s_pause, time, _stop.Token).ConfigureAwait(false);
            }
        }
        catch (Exception) when (_stop.IsCancellationRequested)
        {
            // The silo stops.
        }
        catch (ZooKeeperException e)
        {
            LogUnwatched(_log, e);
        }
    }

    private async Task<bool> TryAsync(Func<ClusterView, Task<bool>> changed, SubtreeSnapshot snapshot, ConditionLog failures)
    {
        try
        {
            var isDone = await changed(ClusterView.Of(nodes, snapshot)).ConfigureAwait(false);
            if (isDone && failures.End(out var episode))
                LogFollowed(_log, episode.Duration);
            return isDone;
        }
        catch (Exception e) when (!_stop.IsCancellationRequested)
        {
            if (failures.Observe(out _))
                LogFailed(_log, e);
            return e is DaybookException { Code: ErrorCode.Corrupted }; // a damaged row stays so until the table changes
        }
    }

    private async Task<bool> RefreshAsync(ClusterView view)
    {
        await members.Refresh(new MembershipVersion(view.Version), _stop.Token).ConfigureAwait(false);
        return true;
    }

    /// <summary>
    /// Has the silos declared dead that are missing now and still after a while. If others write first, the table changes again, and
    /// everything is looked at again.
    /// </summary>
    /// <returns>False when it cannot be seen now who is missing.</returns>
    private async Task<bool> EvictAsync(ClusterView view)
    {
        var missing = view.Missing.Where(silo => !silo.Equals(self.SiloAddress)).ToHashSet();
        if (missing.Count == 0)
            return true;
        await Scheduler.DelayAsync(s_grace, time, _stop.Token).ConfigureAwait(false);
        if (!_table!.IsCurrent)
            return false;
        foreach (var silo in ClusterView.Of(nodes, _table.Current).Missing.Where(missing.Contains))
        {
            LogMissing(_log, silo);
            await members.TryKill(silo).ConfigureAwait(false);
        }
        return true;
    }

    [LoggerMessage(3101, LogLevel.Warning, "Silo {Silo} has had no ZooKeeper session for too long and is declared dead.")]
    private static partial void LogMissing(ILogger log, SiloAddress silo);

    [LoggerMessage(3102, LogLevel.Warning, "A change to the membership table could not be processed; retrying.")]
    private static partial void LogFailed(ILogger log, Exception failure);

    [LoggerMessage(3103, LogLevel.Error, "The membership table can no longer be watched. Orleans continues to poll it.")]
    private static partial void LogUnwatched(ILogger log, Exception failure);

    [LoggerMessage(3013, LogLevel.Information, "The membership table is being watched again after {Duration}")]
    private static partial void LogFollowed(ILogger log, TimeSpan duration);
}
