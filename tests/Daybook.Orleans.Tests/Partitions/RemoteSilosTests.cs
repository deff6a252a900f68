using Daybook.Orleans.Partitions;
using Daybook.Orleans.Silo;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class RemoteSilosTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task O1_call_to_get_ready_that_is_doubled_or_wrong_moves_no_partition()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var (one, other) = (cluster.Silos[0], cluster.Silos[1]);
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(one) == 4 && MemoryCluster.OwnedBy(other) == 4, "each silo has its share");
        var purse = MemoryCluster.PursesOf(one).First();
        var (partition, silo) = (MemoryCluster.PartitionOf(purse), other.Services.GetRequiredService<BookSilos>().Self);
        var silos = one.Services.GetRequiredService<RemoteSilos>();

        await Wait.UntilAsync(
            async () => await Task.WhenAll(silos.PrepareAsync(silo, partition), silos.PrepareAsync(silo, partition)) is [true, true],
            "both calls find the silo ready within their time limit");

        Assert.IsType<Outcome.Accepted>(await MemoryCluster.BookOf(other).SendAsync(new Fill(purse, 1), CommandId.From("fill", purse)));
        Assert.True(MemoryCluster.StatusOf(one)[partition.Value].IsOwned);
        Assert.False(MemoryCluster.StatusOf(other)[partition.Value].IsOwned);
    }
}
