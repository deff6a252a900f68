using System.Globalization;
using System.Text;
using Daybook.Postgres.Ledgers;
using Daybook.Postgres.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>Ids, large ledgers, deletion, and rows that were changed behind the store.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class LedgerStorageTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Ids_start_at_zero_and_a_ledger_beyond_the_counter_leaves_it_alone()
    {
        await using var stores = await NewStoresAsync();
        var store = await stores.OpenAsync();
        await using var database = await StoreDatabase.OpenAsync(stores.Options, default);
        var (ids, far) = (new LedgerChanges(database), new LedgerId(1_000_000_000_000_000));
        Assert.Equal(0, await new LedgerQueries(database).NextIdAsync(default));
        await store.CreateAtAsync(new LedgerId(0));
        Assert.True(await ids.PassAsync(new LedgerId(7), default));
        Assert.False(await ids.PassAsync(new LedgerId(7), default));
        await ids.CreateBeyondAsync(far, default, default);
        Assert.Equal(ErrorCode.InvalidArgument, (await ids.CreateBeyondAsync(far, default, default).ErrorAsync()).Code);
        await store.CreateAsync();
        Assert.Equal([new LedgerId(0), new LedgerId(8), far], await store.ListAsync().ToListAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_ledger_of_several_groups_blocks_and_slices_is_read_whole_and_removed()
    {
        await using var stores = await NewStoresAsync();
        var store = await stores.OpenAsync();
        await using var kept = await store.CreateAsync();
        await using var writer = await store.CreateAsync();
        int[] sizes = [.. Enumerable.Repeat(3, 4200), .. Enumerable.Repeat(4100, 2100), .. Enumerable.Repeat(1 << 20, 9)];
        await Task.WhenAll([kept.AppendAsync("kept"), .. sizes.Select(size => writer.AppendAsync(new byte[size]))]);
        var entries = (await store.OpenAsync(writer.Id)).ReadAsync(new EntryId(0), writer.LastAddConfirmed);
        Assert.Equal(sizes, await entries.Select(entry => entry.Data.Length).ToArrayAsync());

        await store.DeleteAsync(writer.Id);
        await UntilPurgedAsync(stores);
        Assert.Equal("1", await stores.QueryAsync("select count(*) from $.entries"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Entries_that_share_rows_are_read_alone_and_in_every_range()
    {
        var server = await postgres.StartedAsync();
        await using var stores = new LedgerStores(server.ConnectionString);
        await using var proxy = FaultProxy.Start(server.Port);
        var store = await stores.OpenAsync(proxy);
        await using var writer = await store.CreateAsync();
        int[] sizes = [1, 0, 2, 4090, 4090, 4094, 9000, 3, 0, 0, 8188, 4];
        byte[][] written = [.. sizes.Select((size, i) => Enumerable.Repeat((byte)i, size).ToArray())];
        proxy.HoldAll();
        var appends = written.Select(data => writer.AppendAsync(data)).ToList();
        proxy.ReleaseAll();
        await Task.WhenAll(appends);

        Assert.Equal("True", await stores.QueryAsync("select count(*) <= 8 from $.entries"));
        var reader = await store.OpenAsync(writer.Id);
        for (var first = 0; first < sizes.Length; first++)
        {
            Assert.Equal(written[first], (await reader.ReadAsync(new EntryId(first))).Data.ToArray());
            for (var last = first; last < sizes.Length; last++)
            {
                var read = await reader.ReadAsync(new EntryId(first), new EntryId(last)).ToListAsync();
                Assert.Equal(Enumerable.Range(first, last - first + 1), read.Select(entry => (int)entry.Id.Value));
                Assert.Equal(written[first..(last + 1)], read.Select(entry => entry.Data.ToArray()));
            }
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Reading_a_range_of_one_entry_visits_one_row_of_a_ledger_that_is_newer_than_the_statistics()
    {
        await using var stores = await NewStoresAsync();
        await stores.OpenAsync();
        await using var database = await StoreDatabase.OpenAsync(stores.Options, default);
        await stores.QueryAsync($"""
            alter table $.entries set (autovacuum_enabled = false);
            insert into $.entries select 0, i, i, 0, 'old' from generate_series(0, 999) i;
            analyze $.entries;
            insert into $.ledgers (id, token, metadata) values (1, '{Guid.Empty}', '');
            insert into $.entries select 1, i, i, 0, 'new' from generate_series(0, 4999) i
            """);
        var read = new StringBuilder(new LedgerQueries(database).EntriesSql)
            .Replace("$1", "1").Replace("$2", $"'{Guid.Empty}'").Replace("$3", "502").Replace("$4", "502");

        var plan = await stores.QueryAsync($"explain (analyze, format json) {read}");

        var counts = plan.Split('\n').Where(line => line.Contains("Actual Rows", StringComparison.Ordinal)
            || line.Contains("Rows Removed", StringComparison.Ordinal));
        Assert.Equal(1, counts.Max(line => double.Parse(line.Split(':')[1].TrimEnd(','), CultureInfo.InvariantCulture)));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_deletion_that_was_interrupted_is_finished_by_the_next_one()
    {
        await using var stores = await NewStoresAsync();
        var store = await stores.OpenAsync();
        await using var writer = await store.CreateAsync();
        await writer.AppendAsync("left");
        await stores.QueryAsync($"delete from $.ledgers; insert into $.deleted_ledgers values ({writer.Id})");
        await store.DeleteAsync(new LedgerId(99));
        await UntilPurgedAsync(stores);
        Assert.Equal("0", await stores.QueryAsync("select count(*) from $.entries"));
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("update $.entries set data = 'B' where last = 1", "checksum")]
    [InlineData("update $.entries set first = 0 where last = 1", "checksum")]
    [InlineData("update $.entries set first = 2 where last = 1", "missing")]
    [InlineData("delete from $.entries where last = 1", "missing")]
    [InlineData("delete from $.entries where last >= 1", "missing")]
    public async Task S5_damage_is_reported_as_damage(string damage, string words)
    {
        await using var stores = await NewStoresAsync();
        var store = await stores.OpenAsync();
        await using var writer = await store.CreateAsync();
        foreach (var word in "a b c".Split())
            await writer.AppendAsync(word); // a commit each, so a row each
        await stores.QueryAsync(damage);
        var error = await store.RecoverWordsAsync(writer.Id).ErrorAsync();
        Assert.Equal(ErrorCode.Corrupted, error.Code);
        Assert.Contains(words, error.Message, StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_writer_whose_acknowledged_entries_are_gone_stops_the_store()
    {
        await using var stores = await NewStoresAsync();
        var store = await stores.OpenAsync();
        var writer = await store.CreateAsync();
        await writer.AppendAsync("a");
        await writer.AppendAsync("b");
        await stores.QueryAsync("delete from $.entries where last = 1; update $.ledgers set last = 0");
        Assert.Equal(ErrorCode.StoreFailed, (await writer.AppendAsync("c").ErrorAsync()).Code);
        await writer.DisposeAsync();
        Assert.Contains("has lost", (await store.CreateAsync().AsTask().ErrorAsync()).Message, StringComparison.Ordinal);
        Assert.Contains("has lost", (await stores.OpenAsync().ErrorAsync()).Message, StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_writer_never_appends_to_another_ledger_that_got_its_id()
    {
        await using var stores = await NewStoresAsync();
        await using var zombie = await (await stores.OpenAsync()).CreateAsync();
        await stores.QueryAsync("delete from $.ledgers; update $.ledger_ids set next = 0");
        var other = await stores.OpenAsync();
        await using var writer = await other.CreateAsync();
        Assert.Equal(zombie.Id, writer.Id);
        Assert.Equal(ErrorCode.NoSuchLedger, (await zombie.AppendAsync("wrong").ErrorAsync()).Code);
        await writer.AppendAsync("right");
        Assert.Equal("right", await other.RecoverWordsAsync(writer.Id));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_disposed_store_rejects_every_call_as_closed()
    {
        await using var stores = await NewStoresAsync();
        var store = await stores.OpenAsync();
        await using var writer = await store.CreateAsync();
        await store.DisposeAsync();
        Task[] calls =
        [
            store.CreateAsync().AsTask(), store.OpenAsync(writer.Id).AsTask(), store.ListAsync().ToListAsync().AsTask(),
            writer.AppendAsync("a"), store.DeleteAsync(writer.Id).AsTask(),
        ];
        foreach (var call in calls)
            Assert.Equal(ErrorCode.Closed, (await call.ErrorAsync()).Code);
    }

    private static Task UntilPurgedAsync(LedgerStores stores) =>
        Wait.UntilAsync(async () => await stores.QueryAsync("select count(*) from $.deleted_ledgers") == "0", "the entries were removed");

    private async Task<LedgerStores> NewStoresAsync() => new((await postgres.StartedAsync()).ConnectionString);
}
