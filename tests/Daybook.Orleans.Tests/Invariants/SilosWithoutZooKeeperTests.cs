using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Membership;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Orleans.Tests.Silos;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.ZooKeeper;
using Daybook.ZooKeeper;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Invariants;

/// <summary>Two silos whose leases are in ZooKeeper, and the second of them loses it. Orleans does not notice.</summary>
[Collection(MembershipCollection.Name)]
[Integration]
public sealed class SilosWithoutZooKeeperTests(MembershipServer server, ITestOutputHelper output) : ClusterTest(output), IAsyncLifetime
{
    private readonly MemoryCluster _cluster = new(book => book.Configure(options => options.RequestTimeout = TimeSpan.FromSeconds(1)));
    private readonly string _root = $"/{Guid.NewGuid():N}";
    private readonly SkippingTime _cutOffTime = new();
    private FaultProxy? _network;
    private SessionExpiry? _cutOffSessions;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        if (_network is { } network)
            await network.DisposeAsync();
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task F4_F5_O2_silo_that_is_cut_off_answers_nothing_until_it_has_its_leases_again()
    {
        var (network, book) = await StartAsync();
        var (cut, other) = (await FillAsync(book, silo: 1), await FillAsync(book, silo: 0));
        network.HoldAll();
        _cutOffTime.Skip(Wait.Limit * 9 / 10);
        await Wait.UntilAsync(async () => await TryCoinsInAsync(book, cut) is null, "the silo refused to read");
        Assert.Equal(1, await CoinsInAsync(book, other));
        network.ReleaseAll();
        await Wait.UntilAsync(async () => await TryCoinsInAsync(book, cut) is not null, "the silo read again");
        Assert.IsType<Outcome.Accepted>(await book.SettleAsync(new Pay(cut, other, 1), CommandId.From("pay", cut)));
        Assert.Equal((0, 2), (await CoinsInAsync(book, cut), await CoinsInAsync(book, other)));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task F6_partitions_of_a_silo_that_could_not_release_its_leases_go_to_another_and_stay_there()
    {
        var (network, book) = await StartAsync();
        var (purse, id) = (await FillAsync(book, silo: 1), CommandId.From("fill", "after"));
        network.HoldAll();
        await _cluster.RemoveAsync(_cluster.Silos[1]);
        await _cutOffSessions!.ExpireAllAsync();
        var next = _cluster.Silos[0];
        Assert.IsType<Outcome.Accepted>(await book.SettleAsync(new Fill(purse, 1), id));
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(next) == 8, "the other silo has all partitions");
        var epochs = EpochsOf(next);
        network.ReleaseAll(); // what the other silo still wanted from ZooKeeper arrives
        for (var i = 0; i < 20; i++)
            Assert.IsType<Outcome.Accepted>(await book.SettleAsync(new Fill($"p{i}", 1), CommandId.From("fill more", $"{i}")));
        Assert.Equal(epochs, EpochsOf(next));
    }

    private static Epoch?[] EpochsOf(IHost silo) => [.. MemoryCluster.StatusOf(silo).Select(partition => partition.Epoch)];

    /// <returns>The connection of the second silo with ZooKeeper, and the book as a client has it.</returns>
    private async Task<(FaultProxy Network, IDaybook Book)> StartAsync()
    {
        var zooKeeper = await server.StartedAsync();
        _network = FaultProxy.Start(zooKeeper.Port);
        _cutOffSessions = new SessionExpiry(zooKeeper, _network);
        await _cluster.AddAsync(book => book.UseZooKeeper(TableClient.Options(zooKeeper.ConnectString), _root));
        await _cluster.AddAsync(book => book.UseZooKeeper(TableClient.Options(_network.Address, _cutOffTime), _root));
        await Wait.UntilAsync(() => _cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        return (_network, MemoryCluster.BookOf(await _cluster.ConnectAsync()));
    }

    /// <summary>Puts a coin into a purse whose partition a silo owns.</summary>
    private async Task<string> FillAsync(IDaybook book, int silo)
    {
        var purse = MemoryCluster.PursesOf(_cluster.Silos[silo]).First();
        Assert.IsType<Outcome.Accepted>(await book.SettleAsync(new Fill(purse, 1), CommandId.From("fill", purse)));
        return purse;
    }

    /// <summary>Asks again when a request times out, as any may on a busy machine.</summary>
    private static async Task<int> CoinsInAsync(IDaybook book, string purse) =>
        (await Patience.TryAsync(() => book.ReadAsync<Purse>(purse)).WaitAsync(TimeSpan.FromMinutes(1))).State!.Coins;

    /// <returns>Null when no silo answers.</returns>
    private static async Task<int?> TryCoinsInAsync(IDaybook book, string purse)
    {
        try
        {
            return (await book.ReadAsync<Purse>(purse)).State!.Coins;
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return null;
        }
    }
}
