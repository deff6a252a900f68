using Daybook.Benchmarks.Simulation;

namespace Daybook.Benchmarks.Tests;

/// <summary>The cases of <c>simulated-overload</c> with hot accounts and a slow node, which are the shortest. Each run checks the balances.
/// </summary>
public sealed class SimulatedOverloadTests
{
    [Theory]
    [InlineData(10, false, 256)]
    [InlineData(1000, true, 256)]
    public void Ten_times_the_load_keeps_the_throughput_and_no_call_exceeds_its_timeout(int accounts, bool fee, int bestClients)
    {
        var arguments = new BenchmarkArguments { Scenario = "simulated-overload", Accounts = accounts, Fee = fee };
        var cluster = new OverloadCase(arguments, CallsFromNodes: false, SlowNode: 4);
        var best = cluster.Throughput(bestClients);

        var (goodput, longestWait) = cluster.Offer(SimulatedOverloadScenario.Overload * best);

        Assert.InRange(goodput / best, 0.7, double.MaxValue);
        Assert.InRange(longestWait / OverloadCase.RequestTimeout, 0, 1.001);
    }
}
