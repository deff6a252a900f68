using Daybook.Orleans.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class MoveRehearsalTests(ITestOutputHelper output) : ClusterTest(output)
{
    /// <summary>One grain that went there and back could block all migrations between the two silos for 30 s.</summary>
    [Fact, Soak]
    public async Task Rehearsal_moves_one_grain_out_and_another_in_and_neither_back()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var (one, other) = (cluster.Silos[0], cluster.Silos[1]);
        var rehearsal = one.Services.GetRequiredService<MoveRehearsal>();
        var management = one.Services.GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0);
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(one) == 4 && MemoryCluster.OwnedBy(other) == 4, "each silo has its share");

        var moving = rehearsal.RunWithAsync(AddressOf(other));
        await Wait.UntilAsync(HasEnded, "its calls are answered within their time limits");

        var grains = await moving;
        Assert.Equal(AddressOf(other), await management.GetActivationAddress(grains[0]));
        Assert.Equal(AddressOf(one), await management.GetActivationAddress(grains[1]));

        bool HasEnded()
        {
            if (moving.Exception?.InnerException is TimeoutException)
                moving = rehearsal.RunWithAsync(AddressOf(other));
            return moving.IsCompleted;
        }
    }

    private static SiloAddress AddressOf(IHost silo) => silo.Services.GetRequiredService<BookSilos>().Self;
}
