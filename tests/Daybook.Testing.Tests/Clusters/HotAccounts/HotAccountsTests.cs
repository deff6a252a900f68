using Daybook.Testing.Clusters;
using Xunit.Abstractions;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Batches in a failing cluster. Set DAYBOOK_SEEDS to look further.</summary>
public sealed class HotAccountsTests(ITestOutputHelper output)
{
    private static readonly int s_seeds =
        int.TryParse(Environment.GetEnvironmentVariable("DAYBOOK_SEEDS"), out var seeds) ? seeds : Tier.Size(6, soak: 300);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void T9_T14_T15_batched_commands_of_a_failing_cluster_behave_as_if_each_ran_alone(bool isSpread)
    {
        var batched = 0;

        SimulatedCluster.Explore(s_seeds, HotAccounts.Register, async cluster =>
        {
            var followers = await HotAccounts.RunAsync(cluster).ConfigureAwait(false);
            batched += followers;
        }, new ClusterSettings { FaultEvery = Timeout.InfiniteTimeSpan, IsSpread = isSpread, Limit = HotAccounts.Limit });

        output.WriteLine($"{batched} commands in {s_seeds} runs followed another one in a batch.");
        Assert.True(batched >= s_seeds, $"Only {batched} commands in {s_seeds} runs followed another one in a batch.");
    }

    /// <summary>With so few clients, the other workloads would hardly ever be batched.</summary>
    [Theory, Soak]
    [InlineData(false)]
    [InlineData(true)]
    public void T13_T14_other_workloads_hold_when_they_are_batched(bool isSpread)
    {
        Explore(SimulatedClusterTests.Register, cluster => ClusterCheck.RunAsync(cluster, clients: 6, times: 6, TimeSpan.Zero));
        Explore(book => book.AddHandlers(typeof(RoomHandlers)), Rooms.RunAsync);

        void Explore(Action<DaybookBuilder> register, Func<SimulatedCluster, Task> test) => SimulatedCluster.Explore(
            s_seeds / 5, register + EagerBatches.Install, test,
            new ClusterSettings { FaultEvery = TimeSpan.FromMilliseconds(500), IsSpread = isSpread });
    }
}
