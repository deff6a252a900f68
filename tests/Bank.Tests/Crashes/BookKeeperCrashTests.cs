using Daybook.Servers.BookKeeper;
using Daybook.Servers.Network;
using Daybook.Servers.ZooKeeper;
using Daybook.ZooKeeper;
using Xunit.Abstractions;

namespace Bank.Tests.Crashes;

/// <summary>
/// On three bookies, one of which is killed as well while the load runs, before each kill of the bank; it comes back immediately, or only
/// before the next one is killed. The test expires the sessions of a killed bank before it starts the next one.
/// </summary>
[Soak]
public sealed class BookKeeperCrashTests(ITestOutputHelper output) : BankCrashes(output)
{
    private BookieCluster? _cluster;
    private BookieProcess? _dead;
    private FaultProxy? _network;
    private SessionExpiry? _sessions;

    protected override int ImportKills => 6;

    protected override int TransferKills => 10;

    protected override string[] Storage => ["--bookkeeper", _network!.Address];

    protected override async Task PrepareAsync()
    {
        _cluster = await BookieCluster.StartAsync(3, ZooKeeperServerOptions.WithoutExpiry);
        _network = FaultProxy.Start(_cluster.ZooKeeper.Port);
        _sessions = new SessionExpiry(_cluster.ZooKeeper, _network);
    }

    protected override async Task ExpireAsync()
    {
        await _sessions!.ExpireAllAsync();
        if (_dead is null)
            return;
        await using var client = await ZooKeeperClient.ConnectAsync(_cluster!.ConnectString);
        var registration = $"/ledgers/available/{_dead.Id}";
        if (await client.ExistsAsync(registration) is not null)
            await client.DeleteAsync(registration);
    }

    protected override async Task KillOthersAsync()
    {
        if (_dead is not null)
            await _dead.RestartAsync();
        _dead = _cluster!.Bookies[Random.Next(3)];
        await _dead.KillAsync();
        if (Random.Next(2) == 0)
            return;
        await _dead.RestartAsync();
        _dead = null;
    }

    public override async Task DisposeAsync()
    {
        if (_network is not null)
            await _network.DisposeAsync();
        if (_cluster is not null)
            await _cluster.DisposeAsync();
        await base.DisposeAsync();
    }
}
