using Daybook.Orleans.Relay;
using Daybook.Orleans.Replicas;
using Daybook.Orleans.Supervision;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Daybook.Orleans.Forwarding;

/// <summary>
/// Reports a replica that lacks connections. An owner that is connected to some replica is healthy, because the problem is then with those
/// that cannot reach it.
/// </summary>
internal sealed class ReplicaHealth(
    DatabaseRelay relay, ReplicaCluster cluster, ReplicaConnections connections, [ClusterClock] TimeProvider time)
    : IHealthCheck
{
    /// <summary>A failover also causes a few hellos, so a detour is reported only once it has lasted.</summary>
    private static readonly TimeSpan s_forwarderPatience = TimeSpan.FromSeconds(3), s_ownerPatience = TimeSpan.FromSeconds(8);

    private long? _since;
    private volatile string? _detour;

    /// <summary>Why commands do not travel over a connection, with the remedy; null if they do, or if that is not known.</summary>
    public string? Problem => cluster.Isolation ?? _detour;

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Problem is { } problem ? HealthCheckResult.Degraded(problem) : HealthCheckResult.Healthy());

    /// <summary>Call it regularly, one caller at a time.</summary>
    /// <param name="book">The book.</param>
    /// <param name="seeksOwner">Whether this replica has no connection to an owner.</param>
    public void Refresh(BookNode book, bool seeksOwner)
    {
        var isUnreached = book.OwnsBook && relay.IsSought && !connections.ReachesAny;
        if (!seeksOwner && !isUnreached)
            _detour = null;
        _since = cluster.Isolation is null && (isUnreached || (seeksOwner && relay.IsFound)) ? _since ?? time.GetTimestamp() : null;
        if (_detour is not null || _since is not { } since
            || time.GetElapsedTime(since) < (isUnreached ? s_ownerPatience : s_forwarderPatience))
            return;
        var cause = isUnreached
            ? "this one owns the book, and none of the others has a connection to it"
            : "the owner of the book is running, but no connection leads to it";
        _detour = ReplicaCluster.Describe(cause, ReplicaJoin.Forwards);
        if (!isUnreached) // each of the others warns, and knows more about the cause
            cluster.Warn(_detour);
    }
}
