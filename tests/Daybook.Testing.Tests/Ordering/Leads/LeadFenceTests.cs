using Daybook.Coordination;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Builds that leave partition 0 when the level is raised, and then move with their own partitions.</summary>
[Slow]
public sealed class LeadFenceTests
{
    private const int Partitions = 4;

    private readonly FenceWatch _fence = new();

    [Fact]
    public void F2_former_lead_that_has_not_heard_of_the_level_writes_nothing()
    {
        RaiseBesideLateLead(new LeadRecords { Level = BookLevels.V05, Entries = LeadRecords.Entry("removed", 0) }, takeoversOfFirst: 5);

        Assert.Empty(_fence.Violations);
        Assert.InRange(_fence.Refused, 1, int.MaxValue);
    }

    /// <summary>Both partitions have the same epoch, and the lead does not shift its own.</summary>
    [Fact]
    public void Check_finds_a_lead_that_does_not_continue_above_partition_0()
    {
        RaiseBesideLateLead(new LeadRecords { Level = BookLevels.V05, Entries = LeadRecords.Entry("chain", 1) }, takeoversOfFirst: 1);

        Assert.Contains("two processes have claimed chain with epoch 2", _fence.Violations);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Order_holds_through_faults_while_the_level_is_raised(bool changesToOneOwner)
    {
        var book = OrderCheck.NewBook();
        var moves = 0;
        for (var seed = 0; seed < Tier.Size(5, 200); seed++)
        {
            var fence = new FenceWatch();
            var records = new LeadRecords { Level = BookLevels.V05 };
            var disturbances = 0;
            SimulatedCluster.Run(seed, book, async cluster =>
            {
                var check = new OrderCheck(cluster, isSpread: true) { Disturbance = Disturb, ReactsByCommand = false };
                await check.RunAsync().ConfigureAwait(false);

                void Disturb()
                {
                    if (disturbances++ == 0)
                        _ = records.RaiseLevelAsync();
                    else if (changesToOneOwner)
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

    private static async Task UntilAsync(SimulatedCluster cluster, Func<bool> condition)
    {
        while (!condition())
            await Task.Delay(TimeSpan.FromMilliseconds(50), cluster.Time).ConfigureAwait(false);
    }

    private static bool Runs(SimulatedNode node) => Choir.BuildsOf(node) is not [];

    /// <summary>Has one node take a partition over, as the only one that asks for it.</summary>
    private static async Task MoveAsync(SimulatedCluster cluster, PartitionId partition, SimulatedNode to)
    {
        foreach (var node in cluster.Nodes.OrderBy(each => each.Owns(partition)))
            await node.Node!.StopAsync(partition).ConfigureAwait(false);
        to.Node!.Start(partition);
        await UntilAsync(cluster, () => to.Owns(partition)).ConfigureAwait(false);
    }

    /// <summary>The owner of partition 0 keeps running the build while the owner of partition 1 takes it, and commands keep coming.
    /// </summary>
    private void RaiseBesideLateLead(LeadRecords records, int takeoversOfFirst)
    {
        var settings = new ClusterSettings
        {
            Nodes = 2, IsSpread = true, Partitions = Partitions, LosesMessages = false, FaultEvery = Timeout.InfiniteTimeSpan,
            WatchSink = _fence.Wrap, WatchRecords = records.Wrap, Limit = TimeSpan.FromMinutes(1),
        };
        SimulatedCluster.Run(1, new DaybookBuilder().AddHandlers(typeof(Bells)).AddProjection<ChainProjection, Chain>(), async cluster =>
        {
            var former = cluster.Nodes[0];
            var next = cluster.Nodes[1];
            var sent = 0;
            await cluster.RestAsync().ConfigureAwait(false);
            for (var i = 0; i < takeoversOfFirst; i++)
                await MoveAsync(cluster, new(0), former).ConfigureAwait(false);
            await MoveAsync(cluster, new(1), next).ConfigureAwait(false);
            await SendUntilAsync(() => Runs(former)).ConfigureAwait(false);

            await LeadRecords.HoldLevelAsync(former.Book!).ConfigureAwait(false);
            await records.RaiseLevelAsync().ConfigureAwait(false);
            await SendUntilAsync(() => Runs(next)).ConfigureAwait(false);
            await SendUntilAsync(() => true).ConfigureAwait(false);
            Assert.Equal(BookLevels.V05, former.Node!.Level);
            records.ReleaseLevel();
            await SendUntilAsync(() => !Runs(former)).ConfigureAwait(false);

            var waits = new CommandOptions { WaitFor = ["chain"] };
            var last = await former.Book!.SendAsync(new Ring(1, ++sent), cluster.NewId(), waits).ConfigureAwait(false);
            Assert.Null(Assert.IsType<Outcome.Accepted>(last).Behind);
            var shown = await former.Book.ReadModel<Chain>().GetAsync(Chain.Key).ConfigureAwait(false);
            Assert.Equal(Chain.Of(await cluster.InsistAsync(Bells.ByCommandAsync).ConfigureAwait(false)), shown);

            async Task SendUntilAsync(Func<bool> condition)
            {
                for (var i = 0; i < 20 || !condition(); i++)
                {
                    await cluster.SendAsync(Bells.Any(cluster.Random, ++sent)).ConfigureAwait(false);
                    await Task.Delay(TimeSpan.FromMilliseconds(20), cluster.Time).ConfigureAwait(false);
                }
            }
        }, settings);
    }
}
