using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;
using Xunit.Abstractions;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>A node that is alive and cannot serve, with default options and in simulated time.</summary>
[Slow]
public sealed class BadNodeTests(ITestOutputHelper output)
{
    private static readonly int s_seeds = Tier.Size(1, soak: 2);
    private static readonly string[] s_kinds = ["silos", "replicas", "standbys"];
    private static readonly string[] s_faults = ["Both", .. Enum.GetNames<LinkFault>().Except(["None", "Both"]).Take(Tier.Size(0, 3))];

    /// <summary>Replicas without their peers forward through the database, and standbys have none.</summary>
    public static TheoryData<string, string, string> Faults => Cases((kind, target) => kind == "silos" || target != LinkTarget.Peers);

    public static TheoryData<string, string, string> Outages => Cases((_, target) => target != LinkTarget.Peers);

    [Theory, MemberData(nameof(Faults))]
    [InlineData("two silos", "Ledgers", "Refused")]
    public void O9_node_that_loses_a_link_is_replaced_within_30_seconds_and_returns_within_15(string kind, string target, string fault) =>
        Explore(Settings(kind), (cluster, traffic) => LoseLinkAsync(cluster, traffic, target, fault));

    [Fact]
    public void Seeded_bug_that_loses_offers_is_found()
    {
        var settings = Settings("silos") with { Tamper = (key, value) => key == "handovers" ? "[]"u8.ToArray() : value };

        var found = Assert.Throws<SimulationException>(
            () => Explore(settings, (cluster, traffic) => LoseLinkAsync(cluster, traffic, "Ledgers", "Refused")));

        Assert.Contains("until all partitions are served", found.Message, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Faults))]
    public void O9_broken_node_that_joins_fails_no_command_and_moves_no_partition(string kind, string target, string fault) =>
        Explore(Settings(kind), async (cluster, traffic) =>
        {
            var joining = traffic.Avoided = cluster.Nodes[2];
            joining.Crash();
            await traffic.SettleAsync().ConfigureAwait(false);

            Break(joining, target, fault);
            joining.Start();
            await traffic.RunAsync(seconds: 25).ConfigureAwait(false);

            Assert.Empty(traffic.Failures);
            Assert.Equal(0, traffic.Moves.Max());
            Assert.False(joining.Node is { WhyNotReady: null, WhyNotOpen: null });
        });

    [Theory, MemberData(nameof(Outages))]
    public void O10_outage_of_all_nodes_moves_a_partition_at_most_twice(string kind, string target, string fault) =>
        Explore(Settings(kind), async (cluster, traffic) =>
        {
            await traffic.SettleAsync().ConfigureAwait(false);

            foreach (var node in cluster.Nodes)
                Break(node, target, fault);
            await traffic.RunAsync(seconds: Tier.Size(40, soak: 600), ticksPerRound: 200).ConfigureAwait(false);
            var (healed, failures) = (traffic.Now, traffic.Failures.Count);
            foreach (var node in cluster.Nodes)
                node.Heal();
            await traffic.RunAsync(seconds: 20).ConfigureAwait(false);

            output.WriteLine($"{traffic.Moves.Max()} moves");
            Assert.InRange(traffic.Moves.Max(), 0, 2);
            Assert.Equal(target == "ReadModels", failures == 0);
            AssertWithin(15, traffic.LastTrouble - healed, "until the outage is over", traffic);
        });

    [Theory]
    [InlineData("Outgoing")]
    [InlineData("Incoming")]
    public void Of_two_silos_that_cannot_reach_each_other_exactly_one_serves(string fault) =>
        Explore(Settings("two silos"), async (cluster, traffic) =>
        {
            await traffic.SettleAsync().ConfigureAwait(false);

            Break(cluster.Nodes[0], "Peers", fault);
            await traffic.RunAsync(seconds: 30).ConfigureAwait(false);

            Assert.True(Assert.Single(cluster.Nodes, node => node.Node!.WhyNotReady is null).OwnsBook);
            Assert.Equal(1, traffic.Moves.Max());
        });

    [Theory]
    [InlineData("two silos", true)]
    [InlineData("two silos", false)]
    [InlineData("two standbys", true)]
    [InlineData("two standbys", false)]
    public void Node_without_read_models_serves_again_when_the_other_one_fails(string kind, bool isKilled) =>
        Explore(Settings(kind), async (cluster, traffic) =>
        {
            await traffic.SettleAsync().ConfigureAwait(false);
            var first = traffic.Owners[0]!;
            Break(first, "ReadModels", "Refused");
            await traffic.RunAsync(seconds: 20).ConfigureAwait(false);
            var (other, failed) = (traffic.Avoided = cluster.Nodes.Single(node => node != first && node.OwnsBook), traffic.Now);

            if (isKilled)
                other.Crash();
            else
                Break(other, "Ledgers", "Both");
            await traffic.RunAsync(seconds: 45).ConfigureAwait(false);

            Assert.True(first.OwnsBook);
            AssertWithin(30, traffic.LastTrouble - failed, "until the second fault is over", traffic);
        });

    [Theory]
    [InlineData("silos")]
    [InlineData("replicas")]
    [InlineData("standbys")]
    public void T13_histories_are_strictly_serializable_while_nodes_lose_links(string kind) => SimulatedCluster.Explore(
        Tier.Size(3, soak: 50), SimulatedClusterTests.Register,
        cluster => ClusterCheck.RunAsync(cluster, clients: 4, times: 12, TimeSpan.FromSeconds(5)),
        Settings(kind) with { KeepsOptions = false, FaultEvery = TimeSpan.FromSeconds(12) });

    private static TheoryData<string, string, string> Cases(Func<string, LinkTarget, bool> applies)
    {
        var cases = new TheoryData<string, string, string>();
        foreach (var (kind, target) in s_kinds.SelectMany(_ => Enum.GetValues<LinkTarget>(), ValueTuple.Create))
            Array.ForEach(applies(kind, target) ? s_faults : [], fault => cases.Add(kind, $"{target}", fault));
        return cases;
    }

    private static ClusterSettings Settings(string kind) => new()
    {
        Nodes = kind.StartsWith("two", StringComparison.Ordinal) ? 2 : 3, IsSpread = kind.EndsWith("silos", StringComparison.Ordinal),
        Forwards = kind == "replicas", HasLinks = true, KeepsOptions = true, FaultEvery = Timeout.InfiniteTimeSpan,
        Limit = TimeSpan.FromMinutes(30),
    };

    private static void Explore(ClusterSettings settings, Func<SimulatedCluster, Traffic, Task> test) =>
        SimulatedCluster.Explore(s_seeds, Traffic.Register, cluster => test(cluster, new Traffic(cluster)), settings);

    private static void Break(SimulatedNode node, string target, string fault) =>
        node[Enum.Parse<LinkTarget>(target)].Fault = Enum.Parse<LinkFault>(fault);

    private async Task LoseLinkAsync(SimulatedCluster cluster, Traffic traffic, string target, string fault)
    {
        await traffic.SettleAsync().ConfigureAwait(false);
        var (bad, places) = (traffic.Avoided = traffic.Owners[cluster.Random.Next(Traffic.Partitions)]!, traffic.Owners.ToArray());

        var broken = traffic.Now;
        Break(bad, target, fault);
        await traffic.RunAsync(seconds: Tier.Size(40, soak: 120)).ConfigureAwait(false);

        AssertWithin(30, new[] { traffic.LastTrouble, traffic.LastMove }.Max() - broken, "until all partitions are served", traffic);
        Assert.DoesNotContain(bad, traffic.Owners);
        Assert.Equal([bad], cluster.Nodes.Where(node => ProgressWatch.Look(node.Book!).Count > 0));
        await traffic.AssertReadModelsAreCurrentAsync().ConfigureAwait(false);

        (var healed, traffic.Avoided) = (traffic.Now, null);
        bad.Heal();
        await traffic.RunAsync(seconds: 20).ConfigureAwait(false);

        AssertWithin(15, new[] { traffic.LastTrouble, traffic.LastMove }.Max() - healed, "until all is normal", traffic);
        Assert.All(cluster.Books, book => Assert.Empty(ProgressWatch.Look(book)));
        Assert.Equal(bad.Placer is not null, Enumerable.SequenceEqual(places, traffic.Owners));
    }

    private void AssertWithin(int seconds, TimeSpan took, string what, Traffic traffic)
    {
        var figure = $"{Math.Max(0, took.TotalSeconds):F1} s {what}";
        output.WriteLine(figure);
        Assert.True(took.TotalSeconds <= seconds, $"{figure}; the last failure: {traffic.Failures.LastOrDefault()}");
    }
}
