using Daybook.Benchmarks.Simulation;
using Xunit.Abstractions;

namespace Daybook.Benchmarks.Tests;

/// <summary>The cases of <c>simulated-overload</c> with a slow node, which are the shortest. Each offered load checks the balances.
/// </summary>
public sealed class SimulatedOverloadTests(ITestOutputHelper output)
{
    private const int Clients = 256;

    [Theory]
    [InlineData(10, false, false)]
    [InlineData(1000, true, false)]
    [InlineData(1000, false, false)]
    [InlineData(1000, false, true)]
    public void Ten_times_the_load_keeps_the_throughput_and_no_call_exceeds_its_timeout(int accounts, bool fee, bool callsFromNodes)
    {
        var cluster = WithSlowNode(accounts, fee, callsFromNodes);
        var best = cluster.Throughput(Clients);

        var (goodput, longestWait) = cluster.Offer(SimulatedOverloadScenario.Overload * best);

        Assert.InRange(goodput / best, 0.7, double.MaxValue);
        Assert.InRange(longestWait / OverloadCase.RequestTimeout, 0, callsFromNodes ? 1.1 : 1.001); // those wait for their own core too
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Eight_times_the_clients_keep_the_throughput_of_a_closed_loop(bool callsFromNodes)
    {
        var cluster = WithSlowNode(accounts: 1000, fee: false, callsFromNodes);

        Assert.InRange(cluster.Throughput(Clients) / cluster.Throughput(Clients / 8), 0.7, double.MaxValue);
    }

    [Theory, Soak]
    [InlineData(8, 1000, 25)]
    [InlineData(1, 1000, 1100)]
    [InlineData(2, 10_000, 650)]
    public void Calls_stop_failing_within_15_seconds_after_a_slow_store_or_an_outage(int partitions, int accounts, int clients)
    {
        var arguments = new BenchmarkArguments { Scenario = "simulated-overload", Nodes = 1, Partitions = partitions, Accounts = accounts };
        var cluster = new OverloadCase(arguments, CallsFromNodes: false, SlowNode: 1);
        double[] delays = [0, 1, 2, 30];

        var seconds = Array.ConvertAll(delays, delay => Math.Round(cluster.Recovery(clients, TimeSpan.FromSeconds(delay)).TotalSeconds, 1));

        output.WriteLine($"{clients} clients, (delay, recovery) in seconds: {string.Join(' ', delays.Zip(seconds))}");
        Assert.InRange(seconds.Max(), 0, 15);
    }

    private static OverloadCase WithSlowNode(int accounts, bool fee, bool callsFromNodes) =>
        new(new BenchmarkArguments { Scenario = "simulated-overload", Accounts = accounts, Fee = fee }, callsFromNodes, SlowNode: 4);
}
