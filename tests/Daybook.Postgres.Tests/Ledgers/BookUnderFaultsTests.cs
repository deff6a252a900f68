using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.Postgres;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>Transactions across partitions while the store fails. The book continues by itself, and no payment is lost, doubled or
/// torn.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class BookUnderFaultsTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Connections_are_cut_during_commits()
    {
        var server = await postgres.StartedAsync();
        await using var stores = new LedgerStores(server.ConnectionString);
        await using var proxy = FaultProxy.Start(server.Port);
        await using var purses = await Purses.StartAsync(stores.Options with { ConnectionString = LedgerStores.Through(proxy) });
        for (var i = 0; i < Tier.Size(4, 200); i++)
        {
            proxy.DropAfter(i % 2 == 0 ? ProxyDirection.ToClient : ProxyDirection.ToServer, 1 + (i * 37 % 500));
            await purses.ProgressAsync();
        }
        await purses.AssertExactAsync();
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task T3_another_process_fences_one_journal_after_another()
    {
        await using var stores = new LedgerStores((await postgres.StartedAsync()).ConnectionString);
        await using var purses = await Purses.StartAsync(stores.Options);
        var other = await stores.OpenAsync();
        for (var i = 0; i < Tier.Size(3, 100); i++)
        {
            var open = (await stores.QueryAsync("select id from $.ledgers where not closed and last >= 0")).Split(' ');
            if (long.TryParse(open[i % open.Length], out var ledger))
                await other.RecoverAsync(new LedgerId(ledger));
            await purses.ProgressAsync();
        }
        await purses.AssertExactAsync();
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task A_full_disk_is_named_to_the_sender_of_a_command()
    {
        await using var stores = new LedgerStores((await postgres.StartedAsync()).ConnectionString);
        await using var purses = await Purses.StartAsync(stores.Options with { Timeout = TimeSpan.FromSeconds(3) });

        await stores.FillDiskAsync();
        await purses.UntilToldAsync("has a full disk");
        await stores.QueryAsync("drop function $.no_room cascade");

        await purses.ProgressAsync();
        await purses.AssertExactAsync();
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task The_server_is_killed_and_frozen()
    {
        await using var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        await using var purses = await Purses.StartAsync(
            new PostgresOptions { ConnectionString = server.ConnectionString, Timeout = TimeSpan.FromSeconds(5) });
        for (var i = 0; i < 3; i++)
        {
            await server.RestartAsync();
            await purses.ProgressAsync();
            using (await FrozenServer.FreezeAsync(server))
                await purses.UntilFailedAsync();
            await purses.ProgressAsync();
        }
        await purses.AssertExactAsync();
    }
}
