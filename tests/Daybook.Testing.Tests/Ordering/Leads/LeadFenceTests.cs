using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Builds that move with their own partitions.</summary>
[Slow]
public sealed class LeadFenceTests
{
    private const int Partitions = 4;

    [Theory, InlineData(false), InlineData(true)]
    public void Order_holds_through_faults(bool changesToOneOwner)
    {
        var book = OrderCheck.NewBook();
        var moves = 0;
        for (var seed = 0; seed < Tier.Size(5, 200); seed++)
        {
            var fence = new FenceWatch();
            var records = new LeadRecords();
            SimulatedCluster.Run(seed, book, async cluster =>
            {
                var check = new OrderCheck(cluster, isSpread: true) { Disturbance = Disturb };
                await check.RunAsync().ConfigureAwait(false);

                void Disturb()
                {
                    if (changesToOneOwner)
                        cluster.SwitchOwnership();
                }
            }, new() { IsSpread = true, Forwards = true, Partitions = Partitions, WatchSink = fence.Wrap, WatchRecords = records.Wrap });

            Assert.True(fence.Violations is [], $"seed {seed}: {fence.Violations.FirstOrDefault()}");
            Assert.True(records.Writes >= 2, $"seed {seed}: the builds have no leads");
            moves += fence.Moves;
        }
        Assert.InRange(moves, 5, int.MaxValue);
    }

    [Fact]
    public void Order_holds_while_silos_fail_and_the_placement_moves_builds()
    {
        var book = OrderCheck.NewBook();
        for (var seed = 0; seed < Tier.Size(2, 100); seed++)
        {
            var records = new LeadRecords();
            SimulatedCluster.Run(seed, book, async cluster =>
            {
                await new OrderCheck(cluster, isSpread: true).RunAsync().ConfigureAwait(false);
                var leads = await records.ReadAsync(Partitions).ConfigureAwait(false);
                Assert.Equal([0, 1], leads.Values.Select(lead => lead.Partition.Value).Order());
            }, new() { IsSpread = true, HasLinks = true, Partitions = Partitions, WatchRecords = records.Wrap });
        }
    }
}
