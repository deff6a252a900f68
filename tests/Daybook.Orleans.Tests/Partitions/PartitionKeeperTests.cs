using Daybook.Orleans.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>A silo waits for the leases of exactly the partitions that it should have.</summary>
public sealed class PartitionKeeperTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact, Soak]
    public async Task Partition_that_was_stopped_on_its_silo_is_started_again()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 1);
        var (silo, partitions) = (cluster.Silos[0], cluster.Silos[0].Services.GetRequiredService<SiloPartitions>());
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(silo) == 8, "the silo has all partitions");
        var before = MemoryCluster.StatusOf(silo)[7].Epoch;

        await partitions.Node.StopAsync(new PartitionId(7));

        await Wait.UntilAsync(() => MemoryCluster.StatusOf(silo)[7].Epoch > before, "the partition has a new owner");
    }

    [Fact, Soak]
    public async Task Silo_that_leaves_waits_for_no_lease_of_a_partition_that_is_elsewhere()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var (silo, partitions) = (cluster.Silos[1], cluster.Silos[1].Services.GetRequiredService<SiloPartitions>());
        await Wait.UntilAsync(() => cluster.Silos.All(each => MemoryCluster.OwnedBy(each) == 4), "each silo has its share");
        var other = MemoryCluster.StatusOf(silo).First(status => !status.IsOwned).Partition;
        await partitions.Placer.FollowAsync(other);

        await silo.Services.GetRequiredService<global::Orleans.Runtime.Silo>().StopAsync(CancellationToken.None);

        Assert.False(await partitions.Placer.FollowAsync(other));
        Assert.Equal((false, null), (partitions.Node.Owns(other), MemoryCluster.StatusOf(silo)[other.Value].Error));
    }
}
