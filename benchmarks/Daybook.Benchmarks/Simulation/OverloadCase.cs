namespace Daybook.Benchmarks.Simulation;

/// <summary>A cluster with limited processors (<see cref="TimedCore"/>), and where its callers are.</summary>
/// <param name="Arguments">The nodes, partitions and accounts.</param>
/// <param name="CallsFromNodes">True if the nodes send the commands in turn, as replicas do; false for a client process.</param>
/// <param name="SlowNode">How many times slower the first node is than the others.</param>
internal sealed record OverloadCase(BenchmarkArguments Arguments, bool CallsFromNodes, double SlowNode)
{
    public static readonly TimeSpan RequestTimeout = new DaybookOptions().RequestTimeout;

    /// <summary>Load runs for three timeouts. The first is not measured, because no caller has given up yet.</summary>
    private static readonly TimeSpan s_warmUp = RequestTimeout, s_measured = 2 * RequestTimeout;

    /// <summary>The transfers a second of a closed loop.</summary>
    public double Throughput(int clients) => Run(async (cluster, callers) =>
    {
        var end = cluster.Time.GetUtcNow() + s_warmUp + s_measured;
        for (var i = 0; i < clients; i++)
            _ = ClientAsync();
        return await GoodputAsync(cluster, callers);

        async Task ClientAsync()
        {
            while (cluster.Time.GetUtcNow() < end)
                await callers.TransferAsync();
        }
    });

    /// <summary>Starts transfers at a fixed rate, whatever the responses are. Then checks the balances.</summary>
    /// <returns>The transfers a second that were accepted within the timeout, and the longest that any call took.</returns>
    public (double Goodput, TimeSpan LongestWait) Offer(double perSecond) => Run(async (cluster, callers) =>
    {
        var goodput = GoodputAsync(cluster, callers);
        var step = TimeSpan.FromMilliseconds(2);
        for (var due = 0.0; !goodput.IsCompleted; await cluster.DelayAsync(step))
        {
            for (due += perSecond * step.TotalSeconds; due >= 1; due--)
                _ = callers.TransferAsync();
        }
        await callers.FinishAsync();
        return (await goodput, callers.LongestWait);
    });

    /// <summary>Slows the store down for half a minute under a closed loop, and keeps the load up for two more minutes.</summary>
    /// <returns>How long after the store's recovery the last call failed; zero if none did.</returns>
    public TimeSpan Recovery(int clients, TimeSpan storeDelay) => Run(async (cluster, callers) =>
    {
        var recovered = cluster.Time.GetUtcNow() + s_measured + (3 * RequestTimeout);
        var load = Task.WhenAll(Enumerable.Range(0, clients).Select(_ => ClientAsync()));
        await cluster.DelayAsync(s_measured);
        for (var left = TimeSpan.MaxValue; left > TimeSpan.Zero; await cluster.DelayAsync(TimeSpan.FromMilliseconds(100)))
        {
            left = recovered - cluster.Time.GetUtcNow();
            foreach (var node in cluster.Nodes)
                node.Process.StoreDelay = TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, storeDelay.Ticks));
        }
        await load;
        await callers.FinishAsync();
        return callers.LastFailure > recovered ? callers.LastFailure.Value - recovered : TimeSpan.Zero;

        async Task ClientAsync()
        {
            while (cluster.Time.GetUtcNow() < recovered.AddMinutes(2))
                await callers.TransferAsync();
        }
    });

    private static async Task<double> GoodputAsync(TimedCluster cluster, ImpatientCallers callers)
    {
        await cluster.DelayAsync(s_warmUp);
        var before = callers.AcceptedInTime;
        await cluster.DelayAsync(s_measured);
        return (callers.AcceptedInTime - before) / s_measured.TotalSeconds;
    }

    private T Run<T>(Func<TimedCluster, ImpatientCallers, Task<T>> load) => TimedCluster.Run(
        Arguments.Nodes, Arguments.Partitions, async cluster =>
        {
            var bank = new SimulatedBank(cluster, Arguments);
            await bank.OpenAccountsAsync();
            foreach (var (number, node) in cluster.Nodes.Index())
                node.Process.Core = new TimedCore(cluster.Scheduler) { Slowness = number == 0 ? SlowNode : 1 };
            BookClient[] clients = CallsFromNodes ? [.. cluster.Nodes.Select(node => node.Book.Client)] : [cluster.Client];
            return await load(cluster, new ImpatientCallers(cluster, bank, clients));
        },
        requestTimeout: RequestTimeout);
}
