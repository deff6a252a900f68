using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.ZooKeeper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Orleans.Tests.Membership;

/// <summary>The session that a silo is present with, as other code of the silo sees it.</summary>
[Collection(MembershipCollection.Name)]
[Integration]
public sealed class SiloSessionTests(MembershipServer server)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task End_of_the_session_is_told_even_if_no_server_tells_it()
    {
        await using var network = FaultProxy.Start((await server.StartedAsync()).Port);
        var builder = Host.CreateApplicationBuilder();
        var time = new SkippingTime();
        builder.UseOrleans(silo => silo.UseDaybookClustering(TableClient.Options(network.Address, time)));
        using var host = builder.Build();
        var session = await host.Services.GetRequiredService<SessionKeeper>().GetAsync();
        var told = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var _ = session.Ended.Register(told.SetResult);
        await network.RefuseConnectionsAsync();
        network.CutAll();
        await time.SkipUntilAsync(told.Task);
        Assert.Equal(ZooKeeperState.Expired, session.State);
    }
}
