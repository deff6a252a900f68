using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Benchmarks.Silos;

namespace Daybook.Benchmarks.Simulation;

/// <summary>
/// One node of a <see cref="TimedCluster"/> is killed, and the others take over after the session timeout. Transfers arrive at a fixed
/// rate throughout, because a closed loop would soon have all its clients wait for that node. All times are simulated.
/// </summary>
internal sealed class SimulatedFailoverScenario : IScenario
{
    private static readonly TimeSpan s_betweenTransfers = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(1);

    /// <summary>A transfer that takes longer counts as stalled.</summary>
    private static readonly TimeSpan s_stalled = TimeSpan.FromMilliseconds(100);

    public Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        if (arguments.Nodes < 2)
            throw new ArgumentException("No node would be left: take more --nodes.");
        var report = new Report("simulated-failover", arguments.Json).Add("accounts", arguments.Accounts).Add("nodes", arguments.Nodes)
            .Add("partitions", arguments.Partitions).Add("session_timeout_ms", SiloProgram.SessionTimeout.TotalMilliseconds);
        TimedCluster.Run(arguments.Nodes, arguments.Partitions, cluster => MeasureAsync(cluster, new(cluster, arguments), report)).Print();
        return Task.CompletedTask;
    }

    private static async Task<Report> MeasureAsync(TimedCluster cluster, SimulatedBank bank, Report report)
    {
        await bank.OpenAccountsAsync();
        var earlier = await SendAsync(cluster, bank, s_warmUp);
        var victim = cluster.NodeOf(new PartitionId(0));
        victim.Process.Kill();
        var duringOutage = await SendAsync(cluster, bank, SiloProgram.SessionTimeout);

        var (expired, before) = (cluster.Time.GetTimestamp(), cluster.TrafficSoFar());
        var (lost, moved) = await cluster.RemoveAsync(victim);
        report.Add("partitions_lost", lost).Add("partitions_moved", moved)
            .Add("owned_after_ms", cluster.Time.GetElapsedTime(expired).TotalMilliseconds)
            .Add("metadata_requests", cluster.TrafficSoFar().Since(before).MetadataRequests);
        await Task.WhenAll([.. earlier, .. duringOutage]);
        report.Add("answered_after_ms", cluster.Time.GetElapsedTime(expired).TotalMilliseconds)
            .Add("stalled_share", (await Task.WhenAll(duringOutage)).Average(latency => latency > s_stalled ? 1 : 0));
        await bank.AuditAsync();
        return report;
    }

    /// <summary>Starts transfers for a while, without waiting for their responses.</summary>
    private static async Task<List<Task<TimeSpan>>> SendAsync(TimedCluster cluster, SimulatedBank bank, TimeSpan duration)
    {
        var transfers = new List<Task<TimeSpan>>();
        for (var elapsed = TimeSpan.Zero; elapsed < duration; elapsed += s_betweenTransfers)
        {
            transfers.Add(bank.TransferAsync());
            await cluster.DelayAsync(s_betweenTransfers);
        }
        return transfers;
    }
}
