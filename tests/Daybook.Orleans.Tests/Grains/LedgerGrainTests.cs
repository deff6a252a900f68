using Daybook.Core.Log;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Grains;

/// <summary>Grains whose state is an aggregate.</summary>
public sealed class LedgerGrainTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Raised_events_are_in_the_book_and_outlive_the_activation()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var purse = PurseOf(cluster.Silos[0], "a");
        Assert.Null(await purse.CoinsAsync());
        Assert.Equal(7, await purse.ChangeAsync(5, 2));
        foreach (var silo in cluster.Silos)
            Assert.Equal(7, (await MemoryCluster.BookOf(silo).ReadAsync<Purse>("a")).State!.Coins);
        var before = await purse.ActivationAsync();
        await purse.LeaveAsync();
        Assert.Equal(6, await purse.ChangeAsync(-1));
        Assert.NotEqual(before.Activation, (await purse.ActivationAsync()).Activation);
        var changes = await purse.ChangesAsync();
        Assert.Equal([-1, 2, 5], changes);
        Assert.Null(await purse.CoinsAtAsync(0));
        Assert.Equal(5, await purse.CoinsAtAsync(1));
    }

    [Fact]
    public async Task F7_write_by_somebody_else_is_a_conflict_and_the_next_activation_has_it()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        foreach (var silo in cluster.Silos)
        {
            var purse = PurseOf(silo, "a");
            var before = await purse.ActivationAsync();
            await Assert.ThrowsAsync<InconsistentStateException>(() => purse.ChangeLateAsync(1));
            Assert.NotEqual(before.Activation, (await purse.ActivationAsync()).Activation);
        }
        Assert.Equal(200, await PurseOf(cluster.Silos[0], "a").CoinsAsync());
    }

    [Fact]
    public async Task Active_grain_loses_the_state_of_a_deleted_aggregate()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 1);
        var book = MemoryCluster.BookOf(cluster.Silos[0]);
        var purse = PurseOf(cluster.Silos[0], "a");
        await purse.ChangeAsync(5, 2);
        var before = await purse.ActivationAsync();

        await book.Admin.DeleteAggregatesAsync([(await book.ReadAsync<Purse>("a")).Stream]);

        Assert.Null(await purse.CoinsAsync());
        Assert.Equal(before.Activation, (await purse.ActivationAsync()).Activation);
    }

    [Fact, Soak]
    public async Task Commands_of_the_book_between_two_calls_are_seen_by_the_second()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var (a, b) = (PurseOf(cluster.Silos[0], "a"), PurseOf(cluster.Silos[0], "b"));
        await a.ChangeAsync(100);
        await b.ChangeAsync(100);
        for (var i = 1; i <= 20; i++)
        {
            Assert.Equal(100 - i, await a.PayAsync("b", 1));
            Assert.Equal(100 + i, await b.CoinsAsync());
        }
        await MemoryCluster.BookOf(cluster.Silos[1]).SendAsync(new Pay("b", "a", 20), CommandId.From("pay", "back"));
        Assert.Equal(101, await a.ChangeAsync(1));
        Assert.Equal(101, await b.ChangeAsync(1));
    }

    [Fact]
    public async Task Grain_is_active_where_its_aggregate_is_owned_and_follows_it()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        await SpreadAsync(cluster, 4);
        var purses = Enumerable.Range(0, 20).Select(i => $"p{i}").ToArray();
        foreach (var purse in purses)
        {
            await PurseOf(cluster.Silos[0], purse).ChangeAsync(1);
            Assert.True(await IsWithItsOwnerAsync(cluster, purse), $"{purse} is elsewhere");
        }
        await cluster.AddAsync();
        await SpreadAsync(cluster, 2);
        foreach (var purse in purses)
            await Wait.UntilAsync(() => IsWithItsOwnerAsync(cluster, purse), $"{purse} has followed");
    }

    [Fact, Soak]
    public async Task Errors_of_the_book_reach_callers_on_other_silos()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        foreach (var silo in cluster.Silos)
            Assert.Equal(ErrorCode.UnknownType,
                (await Assert.ThrowsAsync<DaybookException>(() => PurseOf(silo, "a").RaiseNonsenseAsync())).Code);
    }

    [Fact]
    public void Keys_of_all_types_name_grains()
    {
        Assert.Equal("alice", LedgerGrain.KeyOf("alice"));
        Assert.Equal("00000000-0000-0000-0000-00000000da7e", LedgerGrain.KeyOf(new Guid("00000000-0000-0000-0000-00000000DA7E")));
    }

    private static IPurseGrain PurseOf(IHost silo, string key) => silo.Services.GetRequiredService<IGrainFactory>()
        .GetGrain<IPurseGrain>(key);

    private static Task SpreadAsync(MemoryCluster cluster, int least) =>
        Wait.UntilAsync(() =>
            cluster.Silos.Sum(MemoryCluster.OwnedBy) == 8 && cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) >= least),
            "each silo has its share");

    private static async Task<bool> IsWithItsOwnerAsync(MemoryCluster cluster, string purse)
    {
        var partition = new PartitionMap(8).Of(new StreamId($"purse/{purse}"));
        if (cluster.Silos.Where(silo => MemoryCluster.StatusOf(silo)[partition.Value].IsOwned).ToList() is not [var owner])
            return false; // the partition is moving
        var (silo, _) = await PurseOf(cluster.Silos[0], purse).ActivationAsync();
        return silo == $"{owner.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress}";
    }
}
