using Daybook.Coordination;
using Daybook.Diagnostics;
using Daybook.Memory;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Replicas;

/// <summary>
/// The Orleans cluster of this replica. Its membership table is in memory until the replica joins the book's, which it does once it
/// reaches the others. Orleans therefore never waits for, or votes against, a replica that it has not reached.
/// </summary>
internal sealed partial class ReplicaCluster(
    MemberStore shared, Scheduler scheduler, [ClusterClock] TimeProvider time, ILogger<ReplicaCluster> log)
{
    private const string Problem = "Replicas cannot reach each other: ";

    private readonly ILogger _log = SafeLogger.Of(log);
    private volatile MemberStore _members = new(_ => Task.FromResult<ICoordinator>(new MemoryCoordinator()), scheduler, time);
    private volatile string? _isolation;

    /// <summary>Where the membership table is.</summary>
    public MemberStore Members => _members;

    /// <summary>Why this replica is a cluster of its own, with the remedy; null if it is not.</summary>
    public string? Isolation => _isolation;

    /// <summary>The one text for the log, health checks and errors.</summary>
    public static string Describe(string cause, string consequence) =>
        $"{Problem}{cause}. {consequence} If the platform allows connections between instances, give each replica " +
        $"its own {ReplicaEndpoint.AddressSetting}, and open {ReplicaEndpoint.PortSetting} between them.";

    public void Join() => (_members, _isolation) = (shared, null);

    /// <summary>Warns the first time. Later calls only update the description.</summary>
    public void Isolate(string description)
    {
        if (Interlocked.Exchange(ref _isolation, description) is null)
            Warn(description);
    }

    public void Warn(string description) => LogUnreachable(description[Problem.Length..]);

    [LoggerMessage(1443, LogLevel.Warning, Problem + "{Description}")]
    private partial void LogUnreachable(string description);
}
