using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

public sealed class ChosenPartitionsTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Failing_cluster_has_the_partitions_of_its_settings(bool isSpread) => SimulatedCluster.Explore(
        2, RouteTests.Register,
        async cluster =>
        {
            await Registers.RunAsync(cluster);
            Assert.Equal(12, (await cluster.RestAsync()).Partitions.Count);
        },
        new ClusterSettings { Partitions = 12, IsSpread = isSpread, FaultEvery = TimeSpan.FromSeconds(1) });

    [Fact]
    public void Without_the_setting_seeds_choose_one_to_four_whatever_the_options_say()
    {
        var chosen = new SortedSet<int>();

        SimulatedCluster.Explore(
            20, book => RouteTests.Register(book.Configure(options => options.Partitions = 12)),
            async cluster => chosen.Add((await cluster.RestAsync()).Partitions.Count));

        Assert.Equal([1, 2, 3, 4], chosen);
    }
}
