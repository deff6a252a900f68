using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>How many connections a store opens, and what happens when they are cut or stall.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class LedgerConnectionTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Many_concurrent_reads_share_a_few_connections()
    {
        var (server, name) = (await postgres.StartedAsync(), $"a{Guid.NewGuid():N}");
        await using var stores = new LedgerStores(server.ConnectionString);
        var store = await stores.OpenAsync(o => o with { ConnectionString = $"{server.ConnectionString};Application Name={name}" });
        await using var writer = await store.CreateAsync();
        await writer.AppendAsync("a");
        var reader = await store.RecoverAsync(writer.Id);

        var entries = await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => reader.ReadAsync(new EntryId(0)).AsTask()));

        Assert.All(entries, entry => Assert.Equal("a"u8.ToArray(), entry.Data.ToArray()));
        Assert.Equal("few", await stores.QueryAsync(
            $"select case when count(*) between 1 and 24 then 'few' end from pg_stat_activity where application_name = '{name}'"));
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData(ProxyDirection.ToServer), InlineData(ProxyDirection.ToClient)]
    public async Task A_write_whose_request_or_response_is_cut_takes_effect_once(ProxyDirection direction)
    {
        var server = await postgres.StartedAsync();
        await using var stores = new LedgerStores(server.ConnectionString);
        await using var proxy = FaultProxy.Start(server.Port);
        var store = await stores.OpenAsync(proxy);
        await using var writer = await store.CreateAsync();
        await writer.AppendAsync("a");

        proxy.HoldAll();
        proxy.DropAfter(direction, 1);
        var appends = Task.WhenAll(writer.AppendAsync("b"), writer.AppendAsync("c"));
        proxy.ReleaseAll();
        Assert.Equal([new EntryId(1), new EntryId(2)], await appends.WaitAsync(Wait.Limit));

        proxy.DropAfter(direction, 1);
        await using var next = await store.CreateAsync();
        proxy.DropAfter(direction, 1);
        Assert.Equal("a b c", await store.RecoverWordsAsync(writer.Id));
        Assert.Equal([writer.Id, next.Id], await store.ListAsync().ToListAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_full_disk_is_named_although_the_server_then_stops()
    {
        var server = await postgres.StartedAsync();
        await using var stores = new LedgerStores(server.ConnectionString);
        await using var proxy = FaultProxy.Start(server.Port);
        var log = new LogLines();
        var store = await stores.OpenAsync(o => o with { ConnectionString = LedgerStores.Through(proxy), Logging = log });
        await using var writer = await store.CreateAsync();
        await stores.FillDiskAsync();

        var append = writer.AppendAsync("a");
        await Wait.UntilAsync(() => log.Lines.Any(line => line.Contains("full disk", StringComparison.Ordinal)), "the commit failed");
        proxy.HoldAll();

        Assert.Contains("full disk", (await stores.Time.SkipUntilAsync(append).ErrorAsync()).Message, StringComparison.Ordinal);
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData(ProxyDirection.ToServer, "a"), InlineData(ProxyDirection.ToClient, "a b")]
    public async Task L14_a_commit_without_a_response_is_in_doubt_and_recovery_decides_it(ProxyDirection held, string recovered)
    {
        var server = await postgres.StartedAsync();
        await using var stores = new LedgerStores(server.ConnectionString);
        await using var proxy = FaultProxy.Start(server.Port);
        var (store, other) = (await stores.OpenAsync(proxy), await stores.OpenAsync());
        var writer = await store.CreateAsync();
        await writer.AppendAsync("a");

        proxy.Hold(held);
        var append = writer.AppendAsync("b");
        if (held == ProxyDirection.ToClient)
            await Wait.UntilAsync(async () => await stores.QueryAsync("select last from $.ledgers") == "1", "the entry was committed");
        Assert.IsType<InDoubtException>(await stores.Time.SkipUntilAsync(append).ErrorAsync());
        Assert.True(writer.AppendAsync("c").IsFaulted);
        Assert.Equal(recovered, await other.RecoverWordsAsync(writer.Id));

        proxy.ReleaseAll();
        await writer.DisposeAsync();
        await using var next = await store.CreateAsync();
        await next.AppendAsync("d");
        Assert.Equal((recovered, "d"), (await store.RecoverWordsAsync(writer.Id), await store.RecoverWordsAsync(next.Id)));
    }
}
