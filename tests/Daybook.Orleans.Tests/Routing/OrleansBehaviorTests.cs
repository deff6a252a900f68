using Daybook.Orleans.Routing;
using Daybook.Orleans.Tests.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Routing;

/// <summary>What Daybook needs of Orleans beyond its documentation. Without it, nothing else would fail at once.</summary>
public sealed class OrleansBehaviorTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Client_keeps_one_gateway_for_each_stateless_worker_and_gives_new_ones_to_all_gateways()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var grains = (await cluster.ConnectAsync()).Services.GetRequiredService<IGrainFactory>();
        var lanes = new Dictionary<SiloAddress, ILaneGrain>();
        var key = 0;

        await Wait.UntilAsync(async () =>
        {
            var lane = grains.GetGrain<ILaneGrain>(key++);
            lanes[await GatewayOfAsync(lane)] = lane;
            return lanes.Count == 2;
        }, "each gateway has a lane");

        foreach (var (gateway, lane) in lanes)
            Assert.All(await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => GatewayOfAsync(lane))), each => Assert.Equal(gateway, each));
    }

    [Fact]
    public async Task Internal_types_have_the_names_by_which_they_are_found()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 1);
        var services = cluster.Silos[0].Services;

        var participants = services.GetServices<ILifecycleParticipant<ISiloLifecycle>>().Select(each => each?.GetType().Name).ToList();
        var lane = services.GetRequiredService<IClusterManifestProvider>().LocalGrainManifest.Grains[GrainType.Create("lane")];

        Assert.Contains("LocalGrainDirectory", participants);
        Assert.Contains(nameof(Daybook.Orleans.Partitions.DirectoryHandover), participants); // wraps the distributed directory
        Assert.Contains(typeof(ISiloLifecycle).Assembly.GetTypes(), type => type.Name == "DistributedGrainDirectory");
        Assert.Equal("StatelessWorkerPlacement", lane.Properties[WellKnownGrainTypeProperties.PlacementStrategy]);
    }

    /// <summary>The call has a short timeout, which a busy machine can exceed.</summary>
    private static async Task<SiloAddress> GatewayOfAsync(ILaneGrain lane)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return (await lane.LookAsync()).Gateway;
            }
            catch (TimeoutException) when (attempt < 30)
            {
            }
        }
    }
}
