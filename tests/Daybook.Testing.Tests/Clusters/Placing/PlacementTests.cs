using Daybook.Core.Log;
using Daybook.Testing.Clusters;
using Xunit.Abstractions;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Silos that store their assignment, in simulated time.</summary>
[Slow]
public sealed class PlacementTests(ITestOutputHelper output)
{
    [Fact]
    public void O7_six_silos_each_get_one_of_eight_partitions() => new PlacedCluster().Run(cluster =>
    {
        Assert.Equal([1, 1, 1, 1, 2, 2], cluster.Nodes.Select(cluster.OwnedBy).Order());
        Assert.Equal(1, cluster.OwnedBy(cluster.OwnerOf(0)));
        return Task.CompletedTask;
    });

    [Fact]
    public void O7_silo_that_leaves_or_joins_costs_one_write_and_few_moves() => LeaveAndJoin(silos: 6);

    [Fact, Soak]
    public void O7_so_does_one_of_48() => LeaveAndJoin(silos: 48);

    [Theory, InlineData(false), InlineData(true)]
    public void Lost_or_damaged_record_is_replaced_and_moves_nothing(bool isDamaged) => new PlacedCluster { Partitions = 24 }.Run(
        async cluster =>
        {
            await RestartAsync(cluster, cluster.Nodes[3]).ConfigureAwait(false); // the places are no longer those of hashing
            var before = await cluster.StoredAsync().ConfigureAwait(false);
            var record = await cluster.Records.ReadAsync(BookKeys.Assignment).ConfigureAwait(false);
            if (isDamaged)
                await cluster.Records.UpdateAsync(record!.Key, record.Value[..^5], record.Version).ConfigureAwait(false);
            else
                await cluster.Records.DeleteAsync(record!.Key, record.Version).ConfigureAwait(false);

            Assert.Equal(0, await cluster.MovesAsync(seconds: 20).ConfigureAwait(false));
            Assert.Equal(1, cluster.Writes);
            Assert.Equal(before!.Digest(), (await cluster.StoredAsync().ConfigureAwait(false))!.Digest());
        });

    [Fact]
    public void Restart_of_all_silos_keeps_the_places() => new PlacedCluster { Partitions = 25 }.Run(async cluster =>
    {
        await RestartAsync(cluster, cluster.Nodes[3]).ConfigureAwait(false);
        var before = Enumerable.Range(0, 25).Select(cluster.OwnerOf).ToList();

        foreach (var node in cluster.Nodes)
            node.Crash();
        foreach (var node in cluster.Nodes)
            node.Start();
        await cluster.MovesAsync(seconds: 15).ConfigureAwait(false);

        Assert.Equal(before, Enumerable.Range(0, 25).Select(cluster.OwnerOf));
    });

    [Theory, InlineData(2), InlineData(4)]
    public void Silos_that_disagree_about_who_serves_write_nothing_and_end_with_their_partitions(int silos) =>
        new PlacedCluster { Silos = silos, Partitions = 16 }.Run(async cluster =>
        {
            var before = Enumerable.Range(0, 16).Select(cluster.OwnerOf).ToList();

            cluster.Nodes[0][LinkTarget.Peers].Fault = LinkFault.Both;
            await cluster.MovesAsync(seconds: 35).ConfigureAwait(false);
            Assert.Equal(0, cluster.Writes);
            cluster.Nodes[0].Heal();
            await cluster.MovesAsync(seconds: 20).ConfigureAwait(false);

            Assert.Equal(0, cluster.Writes);
            Assert.Equal(before, Enumerable.Range(0, 16).Select(cluster.OwnerOf));
        });

    [Fact]
    public void Record_that_others_keep_replacing_is_written_once_a_minute() => new PlacedCluster { Silos = 2 }.Run(async cluster =>
    {
        var writes = 0;
        for (var round = 1; round <= 55; round++)
        {
            var record = await cluster.Records.ReadAsync(BookKeys.Assignment).ConfigureAwait(false);
            var foreign = new Assignment(["elsewhere"], [], new int[8]) { Generation = 100 * round };
            await cluster.Records.UpdateAsync(record!.Key, foreign.ToBytes(), record.Version).ConfigureAwait(false);
            await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time).ConfigureAwait(false);
            writes += (await cluster.StoredAsync().ConfigureAwait(false))!.Silos is ["elsewhere"] ? 0 : 1;
        }

        Assert.InRange(writes, 0, 2);
        await cluster.MovesAsync(seconds: 75).ConfigureAwait(false);
        Assert.Equal(["node 0", "node 1"], (await cluster.StoredAsync().ConfigureAwait(false))!.Silos);
    });

    private static async Task RestartAsync(PlacedCluster cluster, SimulatedNode node)
    {
        node.Crash();
        await cluster.MovesAsync(seconds: 8).ConfigureAwait(false);
        node.Start();
        await cluster.MovesAsync(seconds: 8).ConfigureAwait(false);
    }

    private void LeaveAndJoin(int silos) => new PlacedCluster { Silos = silos, Partitions = 8 * silos }.Run(async cluster =>
    {
        foreach (var node in new[] { cluster.OwnerOf(0), cluster.Nodes.First(node => node != cluster.OwnerOf(0)) })
        {
            var had = cluster.OwnedBy(node);
            node.Crash();
            await ChangeAsync("leaves", had).ConfigureAwait(false);
            node.Start();
            await ChangeAsync("joins", must: 8).ConfigureAwait(false);
        }

        Assert.Equal(0, await cluster.MovesAsync(seconds: (int)ServingTimes.Recheck.TotalSeconds).ConfigureAwait(false));
        output.WriteLine($"idle: {cluster.Reads} reads");
        Assert.Equal(0, cluster.Writes);
        Assert.InRange(cluster.Reads, 0, silos);

        async Task ChangeAsync(string change, int must)
        {
            var moves = await cluster.MovesAsync(seconds: 8).ConfigureAwait(false);
            output.WriteLine($"{change}: {moves} moves for {must}, {cluster.Reads} reads");
            Assert.InRange(moves, must, 1.5 * must);
            Assert.Equal(1, cluster.Writes);
            Assert.InRange(cluster.Reads, 0, 2 * silos);
            Assert.True(cluster.OwnedBy(cluster.OwnerOf(0)) * cluster.Nodes.Count(each => each.Book is not null) < cluster.Partitions);
        }
    });
}
