using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;

namespace Daybook.Orleans.Tests.Routing;

public sealed class OneRouteTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Client_with_one_gateway_reaches_the_partitions_of_every_silo()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        await Wait.UntilAsync(() => cluster.Silos.All(silo => OwnedBy(silo) == 4), "each silo has its share");
        var book = BookOf(await cluster.ConnectAsync(through: 1));

        foreach (var purse in cluster.Silos.Select(silo => PursesOf(silo).First()))
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill(purse, 1), CommandId.From("fill", purse)));
    }
}
