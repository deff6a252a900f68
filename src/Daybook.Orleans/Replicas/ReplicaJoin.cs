using Daybook.Orleans.Storage;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Daybook.Orleans.Replicas;

/// <summary>
/// Lists this replica as a member once it has reached every running one. Otherwise it becomes a cluster of its own, unless its partitions
/// or grains need a single cluster. <see cref="LateJoin"/> then keeps trying.
/// </summary>
internal sealed class ReplicaJoin(
    MemberStore store, ReplicaCluster cluster, ReplicaPresence presence, ReplicaProbe probe, ReplicaOptions options,
    ILocalSiloDetails self, IClusterMembershipService members, IOptions<ClusterMembershipOptions> membership, Scheduler scheduler,
    [ClusterClock] TimeProvider time, GrainBook? grainStreams = null)
    : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>What it means for a replica that it cannot reach the owner.</summary>
    public const string Forwards = "Commands are forwarded through the database, which is slower.";

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>Whether a row with this replica's address may be its own.</summary>
    private bool _hasWritten;

    /// <summary>The feature that does not work in several clusters; null if there is none.</summary>
    public string? NeedsOneCluster =>
        options.SpreadPartitions ? nameof(ReplicaOptions.SpreadPartitions) : grainStreams is null ? null : "AddGrainStreams";

    /// <summary>Runs when the silo can send and respond, and before Orleans writes its row.</summary>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ReplicaJoin), ServiceLifecycleStage.RuntimeGrainServices + 1, StartAsync, _ => Task.CompletedTask);

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        var patience = await store.OutlastLeaseAsync(cancellationToken).ConfigureAwait(false);
        if (await JoinAsync(patience, cancellationToken).ConfigureAwait(false) is not { } cause)
            return;
        if (NeedsOneCluster is not { } feature)
        {
            cluster.Isolate(ReplicaCluster.Describe(cause, Forwards));
            return;
        }
        var description = ReplicaCluster.Describe(cause, $"With {feature}, this replica cannot start until the other one stops.");
        cluster.Warn(description);
        if (await JoinAsync(membership.Value.MaxJoinAttemptTime / 2, cancellationToken).ConfigureAwait(false) is not null)
            throw new DaybookException(ErrorCode.Unavailable, description);
    }

    /// <summary>Waits out a failure of the coordinator, which the book logs.</summary>
    /// <returns>Why it has not joined.</returns>
    private async Task<string?> JoinAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        for (var start = time.GetTimestamp(); ;)
        {
            try
            {
                if (await TryJoinAsync(patience, cancellationToken).ConfigureAwait(false) is { } cause)
                    return cause;
                cluster.Join();
                await members.Refresh(default, cancellationToken).ConfigureAwait(false);
                return null;
            }
            catch (DaybookException e) when (
                (e.IsTransient || e is InDoubtException) && time.GetElapsedTime(start) < membership.Value.MaxJoinAttemptTime)
            {
                await scheduler.DelayAsync(s_pause, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Of replicas that start together, the compare-and-set lets one in, and the others then have to reach it.</summary>
    private async Task<string?> TryJoinAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        var admission = new ReplicaAdmission(store, options, self) { NeedsOneCluster = NeedsOneCluster is not null };
        var reached = new HashSet<string>();
        while (presence.HasLease)
        {
            var listed = await store.ReadAsync(cancellationToken).ConfigureAwait(false);
            if (listed.Find(self.SiloAddress) is not null)
                return _hasWritten ? null : ReplicaProbe.SameAddress(self);
            await admission.RunAsync(cancellationToken).ConfigureAwait(false);
            var others = (await store.ReadAsync(cancellationToken).ConfigureAwait(false)).Living
                .Where(member => listed.Find(member.Address) is not null && reached.Add(member.Silo)).ToList();
            var causes = await Task.WhenAll(others.Select(member => probe.WhyUnreachableAsync(member, patience, cancellationToken)))
                .ConfigureAwait(false);
            if (Array.Find(causes, cause => cause is not null) is { } found)
                return found;
            await admission.RunAsync(cancellationToken).ConfigureAwait(false); // for those whose lease has ended meanwhile
            if (await TryEnterAsync(reached, cancellationToken).ConfigureAwait(false))
                return null;
        }
        return ReplicaProbe.SameAddress(self); // and it started in the same second, so even the generation is the same
    }

    private Task<bool> TryEnterAsync(HashSet<string> reached, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow().UtcDateTime;
        var row = new Member(self.SiloAddress.ToParsableString(), 0, SiloStatus.Joining, options.SpreadPartitions, self.DnsHostName,
            self.Name, self.GatewayAddress?.Endpoint.Port ?? 0, now, now, []);
        _hasWritten = true;
        return store.ChangeAsync(
            list => list.Living.All(member => reached.Contains(member.Silo)) ? list.With(row) : null, cancellationToken);
    }
}
