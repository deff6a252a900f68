using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Servers.Network;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;

namespace Daybook.Orleans.Tests.Routing;

/// <summary>A silo responds to a client whose connection to it is gone, even if the silo has not noticed that.</summary>
public sealed class LostGatewayTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public Task Client_uses_another_gateway_when_one_falls_silent() => LoseGatewayAsync(proxy =>
    {
        proxy.HoldAll();
        return Task.CompletedTask;
    });

    [Fact]
    public Task Client_uses_another_gateway_when_one_refuses_it() => LoseGatewayAsync(async proxy =>
    {
        await proxy.RefuseConnectionsAsync();
        proxy.CutAll();
    });

    private static async Task LoseGatewayAsync(Func<FaultProxy, Task> lose)
    {
        var sink = new MemoryProjections();
        await using var cluster = new MemoryCluster(book => book.AddProjection<PurseTotalsByPartition, PurseTotal>()
            .UseProjectionSink(_ => new(sink)).Configure(options => options.RequestTimeout = Wait.Limit)) { GatewayProxies = [] };
        await cluster.AddAsync();
        await cluster.AddAsync();
        await Wait.UntilAsync(() => cluster.Silos.Sum(OwnedBy) == 8 && cluster.Silos.All(silo => OwnedBy(silo) > 2), "both have a share");
        var client = await cluster.ConnectAsync();
        var book = BookOf(client);
        var lost = StatusOf(cluster.Silos[0])[0].IsOwned ? 0 : 1; // it also answers the waits
        var purse = PursesOf(cluster.Silos[lost]).First();
        using var limit = new CancellationTokenSource(Wait.Limit);
        await using var events = book.Streams.SubscribeAsync(cancellationToken: limit.Token).GetAsyncEnumerator();
        await FillAsync(client, purse, 1);
        Assert.True(await events.MoveNextAsync());
        var next = events.MoveNextAsync();

        await lose(cluster.GatewayProxies[lost]);

        await FillAsync(client, purse, 2);
        Assert.Equal(3, (await book.ReadAsync<Purse>(purse)).State!.Coins);
        Assert.True(await next);
        Assert.Equal(2, events.Current.Recorded.Version.Value);
        var checks = client.Services.GetRequiredService<HealthCheckService>();
        await Wait.UntilAsync(async () => (await checks.CheckHealthAsync()).Status == HealthStatus.Healthy, "all checks pass");
    }

    private static async Task FillAsync(IHost client, string purse, int coins)
    {
        var outcome = await BookOf(client).SendAsync(new Fill(purse, coins), CommandId.From("fill", $"{coins}"));
        var position = Assert.IsType<Outcome.Accepted>(outcome).Position;
        await client.Services.GetRequiredService<IProjections>().WaitForAsync("purse_totals", position).AsTask().WaitAsync(Wait.Limit);
    }
}
