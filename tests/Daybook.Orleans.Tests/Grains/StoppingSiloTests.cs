using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Grains;

/// <summary>A purse whose call waits for the test.</summary>
public interface IWaitingPurseGrain : IGrainWithStringKey
{
    [ResponseTimeout("00:02:00")]
    Task<int> ChangeAsync(int by);
}

public sealed class StoppingSiloTests(ITestOutputHelper output) : ClusterTest(output)
{
    internal static TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal static TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact, Soak]
    public async Task Call_in_flight_gets_answers_from_the_next_owner_of_its_partition()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var (staying, leaving) = (cluster.Silos[0], cluster.Silos[1]);
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        var purse = MemoryCluster.PursesOf(leaving).First();
        var call = staying.Services.GetRequiredService<IGrainFactory>().GetGrain<IWaitingPurseGrain>(purse).ChangeAsync(5);
        await Entered.Task;

        var stopping = cluster.RemoveAsync(leaving);
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(staying) == 8, "the partitions have moved");
        Released.SetResult();

        Assert.Equal(5, await call);
        await stopping;
    }
}

internal sealed class WaitingPurseGrain : LedgerGrain<Purse>, IWaitingPurseGrain
{
    public async Task<int> ChangeAsync(int by)
    {
        StoppingSiloTests.Entered.SetResult();
        await StoppingSiloTests.Released.Task;
        await RaiseAsync(new Changed(by));
        return State!.Coins;
    }
}
