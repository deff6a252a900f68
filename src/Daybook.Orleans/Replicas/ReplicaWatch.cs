using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Replicas;

/// <summary>
/// Declares a replica dead when it does not respond and its lease has ended. Neither is enough alone: a busy replica is slow to respond,
/// and an outage of the coordinator ends all leases. The coordinator is not asked while all replicas respond.
/// </summary>
internal sealed partial class ReplicaWatch(
    MemberStore store, IClusterMembershipService members, GrainServices<IPingService> silos, ILocalSiloDetails self, Scheduler scheduler,
    ReplicaConnections connections, TimeProvider time, ILogger<ReplicaWatch> log)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(500);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly CancellationTokenSource _stop = new();
    private readonly ConditionLog _failures = new(time);
    private Task _watching = Task.CompletedTask;

    /// <summary>Starts before the silo joins, because a joining silo waits for those that look active.</summary>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ReplicaWatch), ServiceLifecycleStage.RuntimeGrainServices + 1, StartAsync, StopAsync);

    public void Dispose() => _stop.Cancel();

    private Task StartAsync(CancellationToken cancellationToken)
    {
        _watching = WatchAllAsync(_stop.Token);
        return Task.CompletedTask;
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        await scheduler.CancelAsync(_stop).ConfigureAwait(false);
        await _watching.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task WatchAllAsync(CancellationToken stopping)
    {
        await scheduler.YieldAsync().ConfigureAwait(false);
        var checks = new Dictionary<SiloAddress, Task>();
        while (!stopping.IsCancellationRequested)
        {
            checks = checks.Where(check => !check.Value.IsCompleted).ToDictionary();
            foreach (var silo in members.CurrentSnapshot.Members.Keys)
            {
                if (!silo.Equals(self.SiloAddress) && !IsDead(silo) && !checks.ContainsKey(silo))
                    checks[silo] = CheckAsync(silo, stopping);
            }
            await scheduler.DelayAsync(s_interval, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        await Task.WhenAll(checks.Values).ConfigureAwait(false);
    }

    private async Task CheckAsync(SiloAddress silo, CancellationToken stopping)
    {
        try
        {
            if (await IsAccountedForAsync().ConfigureAwait(false)
                || !await store.LeaseEndsAsync(silo, unless: IsAccountedForAsync, stopping).ConfigureAwait(false))
                return;
            await members.Refresh(default, stopping).ConfigureAwait(false); // it may have stopped in order
            if (IsDead(silo))
                return;
            LogDead(silo);
            await members.TryKill(silo).WaitAsync(stopping).ConfigureAwait(false);
        }
        catch (Exception e) when (!stopping.IsCancellationRequested)
        {
            if (_failures.Observe(out _))
                LogUnchecked(silo, e.Message);
        }

        async Task<bool> IsAccountedForAsync() =>
            IsDead(silo) || connections.NotePing(await silos.RespondsAsync(silo, stopping).ConfigureAwait(false));
    }

    private bool IsDead(SiloAddress silo) => members.CurrentSnapshot.GetSiloStatus(silo) is SiloStatus.Dead or SiloStatus.None;

    [LoggerMessage(1440, LogLevel.Warning, "Replica {Silo} does not respond and its lease has ended; it is declared dead")]
    private partial void LogDead(SiloAddress silo);

    [LoggerMessage(1441, LogLevel.Warning, "Replica {Silo} does not respond, and its lease could not be checked: {Reason}")]
    private partial void LogUnchecked(SiloAddress silo, string reason);
}
