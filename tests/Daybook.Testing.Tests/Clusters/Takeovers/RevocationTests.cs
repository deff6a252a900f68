using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Leases are revoked on purpose from healthy and failing owners, by several processes at once.</summary>
[Slow]
public sealed class RevocationTests
{
    private static readonly ClusterSettings s_spread = new()
    {
        IsSpread = true,
        RevokesLeases = true,
        FaultEvery = TimeSpan.FromSeconds(2),
    };

    private static readonly int s_seeds = Tier.Size(12, soak: 500);

    public static TheoryData<string> Topologies => ["spread", "placed", "one owner"];

    [Theory, MemberData(nameof(Topologies))]
    public void F4_reads_stay_linearizable_while_suspicions_are_wrong(string topology) =>
        SimulatedCluster.Explore(s_seeds, AddRegisters, Suspecting(Registers.RunAsync), SettingsOf(topology));

    [Theory, MemberData(nameof(Topologies))]
    public void T13_no_command_is_lost_or_doubled_while_suspicions_are_wrong(string topology) => SimulatedCluster.Explore(
        s_seeds / 3, SimulatedClusterTests.Register, Suspecting(SimulatedClusterTests.Short), SettingsOf(topology));

    [Theory]
    [InlineData(nameof(ClusterBug.BlindRenewal))]
    [InlineData(nameof(ClusterBug.HastyRevocation))]
    [InlineData(nameof(ClusterBug.IgnoredRenewal))]
    [InlineData(nameof(ClusterBug.LeaseFromReply))]
    public void F4_revocation_without_one_of_its_rules_gives_a_stale_read(string bug)
    {
        var broken = s_spread with { Bug = Enum.Parse<ClusterBug>(bug) };

        var seed = Enumerable.Range(0, 2000)
            .First(seed => FailureOf(seed, broken)?.Contains("history: ", StringComparison.Ordinal) == true);

        Assert.Null(FailureOf(seed, s_spread));
    }

    private static string? FailureOf(int seed, ClusterSettings settings)
    {
        var book = new DaybookBuilder();
        AddRegisters(book);
        return Record.Exception(() => SimulatedCluster.Run(seed, book, Suspecting(Registers.RunAsync), settings))?.Message;
    }

    private static void AddRegisters(DaybookBuilder book) => book.AddHandlers(typeof(RegisterHandlers));

    private static ClusterSettings SettingsOf(string topology) => topology switch
    {
        "placed" => s_spread with { HasLinks = true, FaultEvery = TimeSpan.FromSeconds(8) },
        "one owner" => s_spread with { IsSpread = false, Forwards = true },
        _ => s_spread,
    };

    private static Func<SimulatedCluster, Task> Suspecting(Func<SimulatedCluster, Task> test) => async cluster =>
    {
        var running = test(cluster);
        for (var round = 0; round < 100 && !running.IsCompleted; round++)
        {
            var pause = Task.Delay(TimeSpan.FromMilliseconds(cluster.Random.Next(600)), cluster.Time);
            await Task.WhenAny(running, pause).ConfigureAwait(false);
            cluster.Nodes[cluster.Random.Next(cluster.Nodes.Count)].Run(node => _ = RevokeAsync(node.Node, cluster.Random));
        }
        await running.ConfigureAwait(false);
    };

    private static async Task RevokeAsync(BookNode? node, Random random)
    {
        if (node?.Stores is { } stores)
        {
            await ((Task)stores.RevokeLeasesAsync([new PartitionId(random.Next(node.Partitions))], default).AsTask())
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
