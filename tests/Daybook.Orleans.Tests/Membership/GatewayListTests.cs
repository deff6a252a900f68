using Daybook.Orleans.Membership;
using Daybook.Servers.Debian;
using Daybook.ZooKeeper;

namespace Daybook.Orleans.Tests.Membership;

/// <summary>What clients read of the table.</summary>
[Collection(MembershipCollection.Name)]
[Integration]
public sealed class GatewayListTests(MembershipServer server)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Gateways_are_those_of_the_active_silos_that_have_one()
    {
        await using var table = await TableClient.OpenAsync((await server.StartedAsync()).ConnectString, MembershipServer.NewCluster());
        var (active, noGateway) = (TableClient.Entry(SiloStatus.Active), TableClient.Entry(SiloStatus.Active));
        noGateway.ProxyPort = 0;
        MembershipEntry[] rows = [active, noGateway, TableClient.Entry(SiloStatus.Joining), TableClient.Entry(SiloStatus.Dead)];
        foreach (var row in rows)
            await table.InsertAsync(row);

        await using var gateways = new GatewayList(table.Nodes);
        await gateways.InitializeGatewayListProvider();
        var gateway = SiloAddress.New(active.SiloAddress.Endpoint.Address, active.ProxyPort, active.SiloAddress.Generation);
        Assert.Equal([gateway.ToGatewayUri()], await gateways.GetGateways());

        await table.InsertAsync(TableClient.Entry(SiloStatus.Active));
        await Wait.UntilAsync(async () => (await gateways.GetGateways()).Count == 2, "the new gateway was listed");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Table_of_one_user_is_closed_to_others()
    {
        var (open, cluster) = (TableClient.Options((await server.StartedAsync()).ConnectString), MembershipServer.NewCluster());
        await using var root = await ZooKeeperClient.ConnectAsync(open);
        await root.CreateAsync($"/{cluster}");
        var below = open with { ConnectString = $"{open.ConnectString}/{cluster}" };
        await using var owner = await TableClient.OpenAsync(
            below with { Credentials = [ZooKeeperCredentials.Digest("ann", "secret")], Acl = ZooKeeperAcl.Creator }, cluster);
        await owner.InsertAsync(TableClient.Entry(SiloStatus.Active));

        await using var other = new TableClient(below, cluster);
        var refused = await Assert.ThrowsAsync<ZooKeeperException>(other.ReadAsync);
        Assert.Equal(ZooKeeperError.NoAuth, refused.Error);
        await using var gateways = new GatewayList(other.Nodes);
        await Assert.ThrowsAsync<ZooKeeperException>(gateways.InitializeGatewayListProvider);
    }
}
