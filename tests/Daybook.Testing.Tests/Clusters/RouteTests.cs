using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>The route between processes, on a network that loses, doubles and reorders its frames.</summary>
public sealed class RouteTests
{
    private static readonly int s_seeds = Tier.Size(20, soak: 500);

    [Fact]
    public void Command_that_is_sent_once_gets_its_own_outcome() =>
        SimulatedCluster.Explore(s_seeds, Register, WriteOnceAsync, new ClusterSettings { IsSpread = true, Faults = [] });

    [Fact]
    public void Registers_are_linearizable_while_processes_fail_and_partitions_move() => SimulatedCluster.Explore(
        s_seeds, Register, Registers.RunAsync, new ClusterSettings { IsSpread = true, FaultEvery = TimeSpan.FromSeconds(1) });

    internal static void Register(DaybookBuilder book) => book.AddHandlers(typeof(RegisterHandlers));

    /// <summary>Each process writes its own registers, and the test retries nothing.</summary>
    internal static Task WriteOnceAsync(SimulatedCluster cluster) => Task.WhenAll(cluster.Books.Select(async (book, process) =>
    {
        const int Keys = 4;
        for (var i = 0; i < 5 * Keys; i++)
        {
            var outcome = await book.SendAsync(new Write($"{process}-{i % Keys}", i), cluster.NewId()).ConfigureAwait(false);
            if (outcome is not Outcome.Accepted accepted || accepted.Version.Value != (i / Keys) + 1)
                throw new SimulationException($"route: write {i} of process {process} ended as {outcome}");
        }
    }));
}
