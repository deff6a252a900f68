using System.Collections.Concurrent;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Replicas;

/// <summary>
/// Declares a replica dead when it does not respond and its lease has ended. Neither is enough alone: a busy replica is slow to respond,
/// and an outage of the coordinator ends all leases. The coordinator is not asked while all replicas respond.
/// </summary>
internal sealed partial class ReplicaWatch(
    MemberStore store, IClusterMembershipService members, GrainServices<IPingService> silos, ILocalSiloDetails self, Scheduler scheduler,
    ReplicaConnections connections, [ClusterClock] TimeProvider time, SiloJobs jobs, ILogger<ReplicaWatch> log)
    : ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(500);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly JobSupervisor _jobs = jobs.NewScope(scheduler, time);
    private readonly ConcurrentDictionary<SiloAddress, bool> _watched = new();

    /// <summary>Starts before the silo joins, because a joining silo waits for those that look active.</summary>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ReplicaWatch), ServiceLifecycleStage.RuntimeGrainServices + 1, StartAsync, StopAsync);

    private Task StartAsync(CancellationToken cancellationToken)
    {
        _jobs.Start(new("replica-watch"), (_, _) => new(WatchNewMembers()), jobs.Ended);
        return Task.CompletedTask;
    }

    private Task StopAsync(CancellationToken cancellationToken) => SiloJobs.StopAsync(_jobs, cancellationToken);

    /// <summary>Each has its own job, so that a silent one does not delay the check of another.</summary>
    private NextRun WatchNewMembers()
    {
        foreach (var silo in members.CurrentSnapshot.Members.Keys)
        {
            if (silo.Equals(self.SiloAddress) || IsDead(silo) || !_watched.TryAdd(silo, true))
                continue;
            var options = new JobOptions("replica-ping")
            {
                Instance = silo.Endpoint.ToString(), Backoff = new(s_interval, s_interval),
            };
            _jobs.Start(options, (job, token) => CheckAsync(silo, job.Progress, token), jobs.Ended);
        }
        return NextRun.After(s_interval);
    }

    private async ValueTask<NextRun> CheckAsync(SiloAddress silo, JobProgress progress, CancellationToken stopping)
    {
        if (!await IsAccountedForAsync().ConfigureAwait(false)
            && await store.LeaseEndsAsync(silo, unless: IsStillAccountedForAsync, stopping).ConfigureAwait(false))
            await DeclareDeadAsync(silo, stopping).ConfigureAwait(false);
        return IsDead(silo) && _watched.TryRemove(silo, out _) ? NextRun.Done : NextRun.After(s_interval);

        async Task<bool> IsAccountedForAsync() =>
            IsDead(silo) || connections.NotePing(await silos.RespondsAsync(silo, stopping).ConfigureAwait(false));

        Task<bool> IsStillAccountedForAsync()
        {
            progress.Advance(); // a replica that cannot be reached may keep its lease for as long as it runs
            return IsAccountedForAsync();
        }
    }

    private async Task DeclareDeadAsync(SiloAddress silo, CancellationToken stopping)
    {
        await members.Refresh(default, stopping).ConfigureAwait(false); // it may have stopped in order
        if (IsDead(silo))
            return;
        LogDead(silo);
        await members.TryKill(silo).WaitAsync(stopping).ConfigureAwait(false);
    }

    private bool IsDead(SiloAddress silo) => members.CurrentSnapshot.GetSiloStatus(silo) is SiloStatus.Dead or SiloStatus.None;

    [LoggerMessage(1440, LogLevel.Warning, "Replica {Silo} does not respond and its lease has ended; it is declared dead")]
    private partial void LogDead(SiloAddress silo);
}
