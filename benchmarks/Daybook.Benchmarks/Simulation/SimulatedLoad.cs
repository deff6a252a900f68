namespace Daybook.Benchmarks.Simulation;

/// <summary>What a closed loop of clients achieved in a <see cref="TimedCluster"/>, in simulated time.</summary>
/// <param name="Latencies">One for each transfer, ascending.</param>
/// <param name="Duration">How long they took together.</param>
/// <param name="Traffic">What the cluster did meanwhile.</param>
internal sealed record SimulatedLoad(IReadOnlyList<TimeSpan> Latencies, TimeSpan Duration, Traffic Traffic)
{
    private const int DefaultClients = 1000;
    private const int TransfersPerClient = 20;
    private const int LeastTransfers = 2_000;

    public double PerSecond => Latencies.Count / Duration.TotalSeconds;

    public static int ClientsOf(BenchmarkArguments arguments) => arguments.InFlight ?? DefaultClients;

    /// <summary>Measures a fixed number of transfers, after a quarter as many to fill the queues. Then checks the balances.</summary>
    public static SimulatedLoad Measure(BenchmarkArguments arguments) =>
        TimedCluster.Run(arguments.Nodes, arguments.Partitions, async cluster =>
        {
            var bank = new SimulatedBank(cluster, arguments);
            await bank.OpenAccountsAsync();
            var load = await RunClientsAsync(cluster, bank, ClientsOf(arguments));
            await bank.AuditAsync();
            return load;
        }, groups: arguments.Groups);

    /// <summary>The latency in microseconds that a share of the transfers did not exceed.</summary>
    public double Percentile(double share) => Latencies[(int)Math.Ceiling(Latencies.Count * share) - 1].TotalMicroseconds;

    public double PerTransfer(long count) => (double)count / Latencies.Count;

    private static async Task<SimulatedLoad> RunClientsAsync(TimedCluster cluster, SimulatedBank bank, int clients)
    {
        var wanted = Math.Max(LeastTransfers, clients * TransfersPerClient);
        var (warmUp, latencies, load) = (wanted / 4, new List<TimeSpan>(wanted), default(SimulatedLoad));
        var (start, before) = (cluster.Time.GetTimestamp(), cluster.TrafficSoFar());
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async _ =>
        {
            while (load is null)
                Count(await bank.TransferAsync());
        }));
        return load!;

        void Count(TimeSpan latency)
        {
            if (--warmUp == 0)
                (start, before) = (cluster.Time.GetTimestamp(), cluster.TrafficSoFar());
            if (warmUp >= 0 || load is not null)
                return;
            latencies.Add(latency);
            if (latencies.Count == wanted)
                load = new SimulatedLoad([.. latencies.Order()], cluster.Time.GetElapsedTime(start), cluster.TrafficSoFar().Since(before));
        }
    }
}
