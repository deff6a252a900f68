using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Two silos, one of them on a machine whose cable is pulled while clients work.</summary>
[Soak]
public sealed class PulledCableTests
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task O2_O3_silo_that_is_cut_off_gives_up_its_partitions_and_nothing_acknowledged_is_lost()
    {
        await using var network = await SeparateNetwork.CreateAsync();
        await using var cluster = await SmallCluster.StartAsync(network.Here);
        await cluster.AddAsync(network.Here);
        var far = await cluster.AddAsync(network.There, network.Start);
        using var client = await cluster.ConnectAsync();
        var fillings = new Fillings(client.Services.GetRequiredService<IDaybook>());
        fillings.Start();
        await fillings.GoOnAsync();

        await network.PullAsync();
        await SmallCluster.OwnsPartitionsAsync(far, false); // so it answers nothing from memory
        await fillings.GoOnAsync();
        await network.PlugAsync();
        Assert.NotEqual(0, await far.WaitForExitAsync()); // it has read that it was declared dead
        await cluster.AddAsync(network.There, network.Start);
        await fillings.GoOnAsync();
        await fillings.CheckAsync();
        await client.StopAsync();
    }
}
