using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Replicas;

/// <summary>
/// Moves a replica that started as a cluster of its own into the book's cluster, as soon as it reaches every running member. Orleans
/// accepts another membership table if its version is higher and the silo has the same status in it.
/// </summary>
internal sealed partial class LateJoin(
    MemberStore store, ReplicaCluster cluster, ReplicaPresence presence, ReplicaProbe probe, GrainServices<IPingService> silos,
    ILocalSiloDetails self, IClusterMembershipService members, Scheduler scheduler, [ClusterClock] TimeProvider time,
    IGrainFactory grains, SiloJobs jobs, ILogger<LateJoin> log)
    : ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly JobSupervisor _jobs = jobs.NewScope(scheduler, time);

    /// <summary>Whether a row with this replica's address may be its own.</summary>
    private bool _hasWritten;

    /// <summary>Runs only while the silo is active, so that Orleans does not change its status meanwhile.</summary>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(LateJoin), ServiceLifecycleStage.Active, StartAsync, StopAsync);

    private Task StartAsync(CancellationToken cancellationToken)
    {
        var options = new JobOptions("replica-join")
        {
            First = NextRun.After(s_interval), Backoff = new(s_interval, s_interval),
        };
        if (cluster.Isolation is not null && presence.HasLease) // without its lease, Orleans cannot tell it from another replica
            _jobs.Start(options, StepAsync, jobs.Ended);
        return Task.CompletedTask;
    }

    private Task StopAsync(CancellationToken cancellationToken) => SiloJobs.StopAsync(_jobs, cancellationToken);

    /// <summary>Isolation does not block the job: the replica works through the database, and has a health check for that.</summary>
    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stopping)
    {
        try
        {
            if (cluster.Isolation is not null)
                await TryJoinAsync(stopping).ConfigureAwait(false);
        }
        catch (Exception e) when (e is InDoubtException || (e is SiloUnavailableException && cluster.Isolation is null))
        {
            // The next step reads whether its row was written. Or this replica has joined, and a member has left meanwhile.
        }
        return cluster.Isolation is null ? NextRun.Done : NextRun.After(s_interval);
    }

    private async Task TryJoinAsync(CancellationToken stopping)
    {
        var listed = await store.ReadAsync(stopping).ConfigureAwait(false);
        var others = listed.Living.Where(member => !member.Address.Equals(self.SiloAddress)).ToList();
        if (listed.Find(self.SiloAddress) is null ? !await TryEnterAsync(others, stopping).ConfigureAwait(false) : !_hasWritten)
            return;
        cluster.Join();
        LogJoined();
        // The others come first: their grain directories drop the registrations of a silo that they do not know.
        await Task.WhenAll(others.Select(member => silos.AnnounceAsync(member.Address, stopping))).ConfigureAwait(false);
        await members.Refresh(default, stopping).ConfigureAwait(false);
        // When replicas join together, the directory loses registrations, also those of earlier members. Such a grain would stay active
        // beside its next activation. Idle grains are activated again by their next call.
        var management = grains.GetGrain<IManagementGrain>(0);
        await Task.WhenAll(others.Select(member => member.Address).Append(self.SiloAddress)
            .Select(silo => management.ForceActivationCollection([silo], TimeSpan.Zero, stopping))).ConfigureAwait(false);
    }

    /// <summary>Of replicas that try together, the compare-and-set lets one in, and the others then have to reach it.</summary>
    private async Task<bool> TryEnterAsync(List<Member> others, CancellationToken stopping)
    {
        var causes = await Task.WhenAll(others.Select(member => ObstacleAsync(member, stopping))).ConfigureAwait(false);
        if (Array.Find(causes, cause => cause is not null) is { } found)
        {
            cluster.Isolate(ReplicaCluster.Describe(found, ReplicaJoin.Forwards));
            return false;
        }
        var own = await cluster.Members.ReadAsync(stopping).ConfigureAwait(false);
        _hasWritten = true;
        return await store.ChangeAsync(Enter, stopping).ConfigureAwait(false);

        MemberList? Enter(MemberList list) => list.Living.All(member => others.Exists(other => other.Silo == member.Silo))
            ? (list with { Version = Math.Max(list.Version, own.Version) }).With(own.Find(self.SiloAddress)!)
            : null;
    }

    /// <summary>Declares a member dead by the rule of <see cref="ReplicaWatch"/>, because no other member may be left to do it.</summary>
    /// <returns>Null if it responds or is dead.</returns>
    private async Task<string?> ObstacleAsync(Member member, CancellationToken stopping)
    {
        string? cause = null;
        if (await IsRunningAsync().ConfigureAwait(false)
            || !await store.LeaseEndsAsync(member.Address, unless: IsRunningAsync, stopping).ConfigureAwait(false))
            return member.Spreads ? $"the one at {member.Address.Endpoint} uses {nameof(ReplicaOptions.SpreadPartitions)}" : cause;
        await store.ChangeAsync(list => list.WithDead(member.Address), stopping).ConfigureAwait(false);
        return null;

        async Task<bool> IsRunningAsync() => (cause = await probe.WhyUnreachableNowAsync(member, stopping).ConfigureAwait(false)) is null
            || await store.HasLeaseAsync(member.Address, stopping).ConfigureAwait(false);
    }

    [LoggerMessage(1449, LogLevel.Information, "This replica reaches all members now, and has joined their cluster")]
    private partial void LogJoined();
}
