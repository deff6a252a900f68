using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.ZooKeeper;

namespace Daybook.Orleans.Tests.Membership;

/// <summary>The connection breaks at every few bytes of the exchange of a write: before it is sent, in the middle,
/// and before its answer.</summary>
[Collection(MembershipCollection.Name)]
public sealed class LostRowTests(MembershipServer server)
{
    private const int Step = 24;

    [Integration]
    [SkippableTheory(typeof(MissingToolException)), InlineData(ProxyDirection.ToClient, 480), InlineData(ProxyDirection.ToServer, 1200)]
    [Soak]
    public async Task O4_row_whose_answer_is_lost_is_written_once(ProxyDirection direction, int bytes)
    {
        await using var network = FaultProxy.Start((await server.StartedAsync()).Port);
        await using var client = await TableClient.OpenAsync(network.Address, MembershipServer.NewCluster());
        var connections = network.Accepted;
        var version = 0;
        for (var after = 1; after <= bytes; after += Step)
        {
            var entry = TableClient.Entry();
            network.DropAfter(direction, after);
            await client.InsertAsync(entry);
            var table = await client.ReadAsync();
            entry.Status = SiloStatus.Dead;
            network.DropAfter(direction, after);
            Assert.True(await client.Table.UpdateRowAsync(entry, table.TryGet(entry.SiloAddress)!.Item2, table.Version.Next(), default));
            version += 2;
        }
        var (now, broken) = (await client.ReadAsync(), network.Accepted - connections);
        Assert.Equal(version, now.Version.Version);
        Assert.All(now.Members, row => Assert.Equal(SiloStatus.Dead, row.Item1.Status));
        Assert.True(broken > 20, $"only {broken} connections broke");
    }

    [Fact]
    public async Task Table_that_cannot_be_reached_is_an_error()
    {
        await using var nobody = FaultProxy.Start(1);
        await nobody.RefuseConnectionsAsync();
        await using var client = new TableClient(new ZooKeeperOptions(nobody.Address) { ConnectTimeout = TimeSpan.FromMilliseconds(300) },
            "c");
        var unreachable = await Assert.ThrowsAsync<ZooKeeperException>(
            () => client.Table.InsertRowAsync(TableClient.Entry(), new TableVersion(1, "0"), default));
        Assert.Equal(ZooKeeperError.ConnectionLoss, unreachable.Error);
    }
}
