using Daybook.Orleans.Tests.Silos;
using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace Daybook.Orleans.Tests.Membership;

/// <summary>A client outside the cluster, which knows no more than where ZooKeeper is.</summary>
[Collection(MembershipCollection.Name)]
[Integration]
public sealed class ClientTests(MembershipServer server)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Client_finds_a_gateway_in_the_table()
    {
        var (zooKeeper, cluster) = ((await server.StartedAsync()).ConnectString, MembershipServer.NewCluster());
        await using var silo = await SiloProcess.StartAsync(zooKeeper, cluster);
        var builder = Host.CreateApplicationBuilder();
        builder.UseOrleansClient(client => client
            .UseDaybookClustering(zooKeeper)
            .Configure<ClusterOptions>(options => options.ClusterId = options.ServiceId = cluster));
        using var host = builder.Build();
        await host.StartAsync();
        var hosts = await host.Services.GetRequiredService<IClusterClient>().GetGrain<IManagementGrain>(0).GetHosts();
        Assert.Equal([SiloStatus.Active], hosts.Values);
        await host.StopAsync();
    }
}
