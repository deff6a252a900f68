using Daybook.Testing.Clusters;
using static Daybook.Testing.Tests.Clusters.EquippedCluster;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Breaks each dependency of a silo in each way, with default options and in simulated time.</summary>
[Slow]
public sealed class BrokenDependencyTests
{
    private const string Unreachable = "Unreachable", Slow = "Slow", OtherInstance = nameof(ServerDefect.OtherInstance);

    private static readonly string[] s_registered = [Sink, Keys, UnderStore];
    private static readonly string[] s_ways = [Unreachable, Slow, .. Enum.GetNames<ServerDefect>()[1..]];

    private readonly EquippedCluster _silos = new();

    /// <summary>The default tier has each dependency and each way once.</summary>
    public static IEnumerable<object[]> Faults =>
        from dependency in s_registered.Concat([Records, LedgerStore]).Index()
        from way in s_ways.Concat(s_ways).Skip(s_ways.Length - 1 - dependency.Index).Take(Tier.Size(1, soak: s_ways.Length))
        select new object[] { dependency.Item, way };

    [Fact]
    public void Every_registered_dependency_is_covered() => _silos.Run(0, (cluster, _) =>
    {
        var node = cluster.Nodes[0].Node!;
        Assert.Equal(s_registered, node.Serving.Probe.DependenciesOf(node.Stores!).Select(each => each.Name));
        return Task.CompletedTask;
    });

    [Theory, MemberData(nameof(Faults)), InlineData(Broker, Unreachable), InlineData(Broker, "Denied")]
    public void One_broken_node_is_replaced_within_30_seconds(string dependency, string way) => _silos.Run(0, async (cluster, traffic) =>
    {
        var (bad, broken) = (traffic.Avoided = traffic.Owners[0]!, traffic.Now);
        Break(cluster, bad, dependency, way, () => 4000);

        await traffic.RunAsync(seconds: 29).ConfigureAwait(false);
        await traffic.AssertReadModelsAreCurrentAsync().ConfigureAwait(false);
        await traffic.RunAsync(seconds: Tier.Size(10, soak: 60)).ConfigureAwait(false);

        var took = traffic.LastTrouble - broken;
        Assert.True(took.TotalSeconds <= 30, $"{took}: {traffic.Failures.LastOrDefault()}");
        // The node has nothing to offload, so it does not write to its under-store.
        Assert.Equal((dependency, way) is (UnderStore, "ReadOnly"), bad.IsOwner);
        Assert.All(cluster.Nodes.Where(node => node != bad), node => Assert.Empty(ProgressWatch.Look(node.Book!)));
    });

    [Theory, MemberData(nameof(Faults)), InlineData(Broker, Unreachable), InlineData(Broker, "Denied")]
    public void General_fault_moves_a_partition_at_most_twice(string dependency, string way) => _silos.Run(0, async (cluster, traffic) =>
    {
        foreach (var node in cluster.Nodes)
            Break(cluster, node, dependency, way, () => cluster.Random.Next(2000, 3600));

        await traffic.RunAsync(seconds: Tier.Size(45, soak: 600), ticksPerRound: 60).ConfigureAwait(false);

        Assert.InRange(traffic.Moves.Max(), 0, way == Slow ? 0 : 2);
    });

    private void Break(SimulatedCluster cluster, SimulatedNode node, string dependency, string way, Func<int> delay)
    {
        var link = _silos.LinkOf(node, dependency);
        if (way == Unreachable)
            link.Fault = dependency == Broker ? LinkFault.Refused : LinkFault.Both; // a broker's client has its own timeout
        else if (way == Slow)
            link.Delay = (process, token) => process.DelayAsync(TimeSpan.FromMilliseconds(delay()), cluster.Time, token);
        else
            link.Defect = Enum.Parse<ServerDefect>(way);

        if (way == OtherInstance)
            node.Crash();
        node.Start();
    }
}
