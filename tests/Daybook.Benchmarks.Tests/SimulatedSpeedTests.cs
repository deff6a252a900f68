using Daybook.Benchmarks.Simulation;

namespace Daybook.Benchmarks.Tests;

/// <summary>Small runs of <c>simulated-transfer</c>. Time is simulated, so only a change of the code can change a result.</summary>
public sealed class SimulatedSpeedTests
{
    private static readonly BenchmarkArguments s_small = new() { Scenario = "simulated-transfer", InFlight = 200, Accounts = 200 };

    /// <summary>A baseline is the transfers a second of the protocol without batches, with the same options. Batches grow with the
    /// clients, so hot accounts gain less here than in docs/reference/benchmarks.md.</summary>
    [Theory]
    [InlineData(200, 10, false, 995, 3)]
    [InlineData(200, 200, true, 301, 8)]
    [InlineData(200, 200, false, 13_851, 0.9)]
    [InlineData(32, 1000, false, 7_128, 0.95)]
    [InlineData(1, 1000, false, 302, 0.99)]
    public void Throughput_keeps_its_ratio_to_the_baseline(int clients, int accounts, bool fee, double baseline, double least)
    {
        var load = SimulatedLoad.Measure(s_small with { InFlight = clients, Accounts = accounts, Fee = fee });

        Assert.InRange(load.PerSecond / baseline, least, double.MaxValue);
    }

    [Fact]
    public void Throughput_grows_with_the_nodes()
    {
        static double PerNode(int nodes) => SimulatedLoad.Measure(
            s_small with { Nodes = nodes, Partitions = 8 * nodes, Accounts = 200 * nodes, InFlight = 8 * nodes }).PerSecond / nodes;

        Assert.InRange(PerNode(20) / PerNode(5), 0.8, double.MaxValue);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(200)]
    public void Transfer_within_a_group_is_one_record_and_no_message(int clients)
    {
        var load = SimulatedLoad.Measure(s_small with { InFlight = clients, Accounts = 2000, Groups = 100 });

        Assert.Equal((0, 0), (load.Traffic.Messages, load.Traffic.Packets));
        Assert.InRange(load.PerTransfer(load.Traffic.Records), 0.98, 1.02); // some are in flight at both ends of the run
    }

    [Fact]
    public void Throughput_grows_with_the_nodes_when_a_tenth_crosses_groups()
    {
        static SimulatedLoad On(int nodes) => SimulatedLoad.Measure(s_small with
        {
            Nodes = nodes, Partitions = 8 * nodes, Accounts = 200 * nodes, Groups = 20 * nodes, Crossing = 0.1, InFlight = 8 * nodes,
        });

        var (few, many) = (On(5), On(20));

        Assert.InRange(many.PerSecond / few.PerSecond / 4, 0.9, double.MaxValue);
        Assert.InRange(many.PerTransfer(many.Traffic.Messages), 0.3, 0.7);
        Assert.InRange(many.PerTransfer(many.Traffic.Records), 1.15, 1.35);
    }

    [Fact]
    public void The_same_options_give_the_same_result()
    {
        var skewed = s_small with { InFlight = 50, Zipf = 0.99 };

        var (first, second) = (SimulatedLoad.Measure(skewed), SimulatedLoad.Measure(skewed));

        Assert.Equal((first.Duration, first.Traffic), (second.Duration, second.Traffic));
        Assert.Equal(first.Latencies, second.Latencies);
    }
}
