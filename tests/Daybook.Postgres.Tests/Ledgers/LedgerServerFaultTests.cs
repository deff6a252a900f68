using System.Security.Cryptography;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>A server that is killed, frozen, without its synchronous standby, or out of disk space.</summary>
[Integration]
public sealed class LedgerServerFaultTests
{
    private const string Waiting = "from pg_stat_activity where wait_event = 'SyncRep'";

    [SkippableFact(typeof(MissingToolException))]
    public async Task S1_a_writer_continues_across_a_kill_and_a_frozen_server_makes_its_append_in_doubt()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var stores = new LedgerStores(server.ConnectionString);
        var store = await stores.OpenAsync();
        var writer = await store.CreateAsync();
        await writer.AppendAsync("a");

        await server.KillAsync();
        var duringOutage = writer.AppendAsync("b");
        await server.RestartAsync();
        Assert.Equal(new EntryId(1), await duringOutage.WaitAsync(Wait.Limit));

        using (await FrozenServer.FreezeAsync(server))
            Assert.IsType<InDoubtException>(await stores.Time.SkipUntilAsync(writer.AppendAsync("c")).ErrorAsync());
        await writer.DisposeAsync();
        Assert.Matches("^a b( c)?$", await store.RecoverWordsAsync(writer.Id));
        await using var next = await store.CreateAsync();
        Assert.Equal(new EntryId(0), await next.AppendAsync("d"));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task A_commit_that_the_synchronous_standby_has_not_confirmed_is_in_doubt_and_hidden_from_readers()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var standby = await server.StartStandbyAsync(synchronous: true);
        await using var stores = new LedgerStores(server.ConnectionString);
        var (owner, follower) = (await stores.OpenAsync(), await stores.OpenAsync());
        await using var writer = await owner.CreateAsync();
        await writer.AppendAsync("a");
        await standby.KillAsync();

        var append = writer.AppendAsync("b");
        await UntilAsync(stores, $"select count(*) {Waiting}", "1");
        await stores.QueryAsync($"select pg_cancel_backend(pid) {Waiting}"); // the server reports success, with a warning
        await UntilAsync(stores, "select last from $.ledgers", "1");
        var opening = follower.OpenAsync(writer.Id).AsTask();
        await UntilAsync(stores, $"select count(*) {Waiting}", "2"); // the retry and the reader

        Assert.IsType<InDoubtException>(await stores.Time.SkipUntilAsync(append).ErrorAsync());
        Assert.Contains("synchronous standby", (await stores.Time.SkipUntilAsync(opening).ErrorAsync()).Message, StringComparison.Ordinal);
        Assert.Equal(new EntryId(0), writer.LastAddConfirmed);
        await standby.RestartAsync();
        Assert.Equal("a b", await follower.RecoverWordsAsync(writer.Id));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task A_full_disk_is_named_stores_nothing_and_is_survived()
    {
        await using var disk = await SmallDisk.MountAsync(1 << 20);
        await using var server = await PostgresServer.StartAsync();
        await using var stores = new LedgerStores(server.ConnectionString);
        var store = await stores.OpenAsync(o => o with { Time = new RacingClock() });
        await stores.QueryAsync($"copy (select 1 where false) to program 'mkdir -m 700 {disk.Data}'");
        await stores.QueryAsync($"create tablespace small location '{disk.Data}'");
        await stores.QueryAsync("alter table $.entries set tablespace small");
        var large = RandomNumberGenerator.GetBytes(2 << 20);
        var writer = await store.CreateAsync();
        await writer.AppendAsync("a");

        var error = await writer.AppendAsync(large).ErrorAsync();
        Assert.IsNotType<InDoubtException>(error);
        Assert.Contains("full disk", error.Message, StringComparison.Ordinal);
        await disk.ResizeAsync(16 << 20);
        await writer.DisposeAsync();
        Assert.Equal("a", await store.RecoverWordsAsync(writer.Id));
        await using var next = await store.CreateAsync();
        Assert.Equal(new EntryId(0), await next.AppendAsync(large));
    }

    private static Task UntilAsync(LedgerStores stores, string query, string result) =>
        Wait.UntilAsync(async () => await stores.QueryAsync(query) == result, $"'{query}' returned {result}");

    /// <summary>Each look at it takes half of the timeout, so retries end soon. Its timers are real, so no statement times out.</summary>
    private sealed class RacingClock : TimeProvider
    {
        private long _now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Add(ref _now, Wait.Limit.Ticks / 2);
    }
}
