using System.Globalization;
using System.Text;
using Daybook.Core.Log;
using Daybook.Core.Tests.Streams;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Postgres.Ledgers;
using Daybook.Postgres.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Scheduling;
using Daybook.Servers.Debian;
using Xunit.Abstractions;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>Reads of single entries that wait at the same time share statements.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class SharedReadTests(SharedPostgres postgres, ITestOutputHelper output)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Lone_read_takes_one_statement_and_so_does_a_burst_over_several_ledgers()
    {
        await using var stores = await NewStoresAsync();
        var store = await stores.OpenAsync();
        ILedgerReader[] readers = [await WriteAsync(store, 100, 1000), await WriteAsync(store, 100, 5)];
        using var statements = new Statements(stores.Options);

        await readers[0].ReadAsync(new EntryId(7));
        Assert.Equal(1, statements.Count);
        var reads = Burst(300, i => readers[i % 2].ReadAsync(new EntryId(i * 7 % 100)).AsTask());

        foreach (var (i, entry) in (await Task.WhenAll(reads)).Index())
            Assert.Equal(Bytes(i * 7 % 100, i % 2 == 0 ? 1000 : 5), entry.Data.ToArray());
        Assert.Equal(2, statements.Count);
        await Task.WhenAll(Burst(50, i => store.OpenAsync(readers[i % 2].Id).AsTask()));
        Assert.Equal(3, statements.Count);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Statement_is_bounded_by_bytes_and_returns_a_row_once()
    {
        await using var stores = await NewStoresAsync();
        var reader = await WriteAsync(await stores.OpenAsync(), 20, 1 << 20);
        using var statements = new Statements(stores.Options);

        var entries = await Task.WhenAll(Burst(200, i => reader.ReadAsync(new EntryId(i % 20)).AsTask()));

        Assert.All(entries.Index(), read => Assert.Equal(read.Index % 20, read.Item.Data.Span[^1]));
        Assert.Equal(3, statements.Count);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Read_that_fails_or_is_cancelled_leaves_the_others_alone()
    {
        await using var stores = await NewStoresAsync();
        var store = await stores.OpenAsync();
        var (kept, deleted) = (await WriteAsync(store, 5, 9000), await WriteAsync(store, 5, 9000));
        await stores.QueryAsync($"""
            delete from $.ledgers where id = {deleted.Id};
            delete from $.entries where ledger = {kept.Id} and last in (1, 4);
            update $.entries set checksum = checksum # 1 where ledger = {kept.Id} and last = 3
            """);
        using var cancelled = new CancellationTokenSource();

        var reads = Burst(7, i =>
        {
            var read = (i == 5 ? deleted : kept).ReadAsync(new EntryId(i % 5), i == 6 ? cancelled.Token : default).AsTask();
            if (i == 6)
                cancelled.Cancel();
            return read;
        });

        Assert.Equal(Bytes(0, 9000), (await reads[0]).Data.ToArray());
        Assert.Equal(Bytes(2, 9000), (await reads[2]).Data.ToArray());
        foreach (var damaged in new[] { reads[1], reads[3], reads[4] })
            Assert.Equal(ErrorCode.Corrupted, (await damaged.ErrorAsync()).Code);
        Assert.Equal(ErrorCode.NoSuchLedger, (await reads[5].ErrorAsync()).Code);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reads[6]);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Each_read_visits_one_row_of_a_ledger_that_is_newer_than_the_statistics()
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
        var read = new StringBuilder(new EntryReads(database).Sql).Replace("$1", "'{1,1}'::bigint[]")
            .Replace("$2", $"array['{Guid.Empty}', '{Guid.Empty}']::uuid[]").Replace("$3", "'{502,3000}'::bigint[]");

        var plan = await stores.QueryAsync($"explain (analyze, format json) {read}");

        var counts = plan.Split('\n').Where(line => line.Contains("Actual Rows", StringComparison.Ordinal)
            || line.Contains("Rows Removed", StringComparison.Ordinal));
        Assert.Equal(2, counts.Max(line => double.Parse(line.Split(':')[1].TrimEnd(','), CultureInfo.InvariantCulture)));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task History_of_1000_scattered_events_takes_few_statements()
    {
        await using var stores = await NewStoresAsync();
        var (store, records) = (await stores.OpenAsync(), new MemoryCoordinator());
        await using (var book = await new DaybookBuilder().UseLedgers(_ => new(store)).UseCoordinator(_ => new(records))
            .Configure(o => (o.Partitions, o.LedgerBytes) = (1, 1 << 20)).OpenAsync())
        {
            for (var i = 0; i < 3000; i++)
                await book.Streams.AppendAsync(new StreamId(i % 3 == 0 ? "log/ann" : "log/other"), ExpectedVersion.Any,
                    new[] { new EventData("test.value", new byte[i % 3 == 0 ? 10 : 5000]) }, new CommandId(Guid.NewGuid()));
        }
        var stored = new StoredBook(await stores.OpenAsync(), records);
        var places = await ScannedPlaces.OfAsync((await stored.ReadJournalAsync(default, default))!.Reader, "log/ann");
        foreach (var direction in Enum.GetValues<ReadDirection>())
        {
            var reader = new EventStreamReader(default, (await stored.ReadJournalAsync(default, default))!.Reader) { Places = places };
            using var statements = new Statements(stores.Options);
            var events = direction == ReadDirection.Forwards
                ? reader.ForwardsAsync("log/ann", places.View, 1, default)
                : reader.BackwardsAsync("log/ann", places.View, 1000, default);
            Assert.Equal(1000, await events.CountAsync());
            output.WriteLine($"{direction}: {statements.Count} statements");
            Assert.InRange(statements.Count, 1, 20);
        }
    }

    private static T[] Burst<T>(int count, Func<int, T> start)
    {
        using var burst = CallBurst.Begin();
        return [.. Enumerable.Range(0, count).Select(start)];
    }

    private static byte[] Bytes(int entry, int size) => [.. Enumerable.Repeat((byte)entry, size)];

    private static async Task<ILedgerReader> WriteAsync(PostgresLedgerStore store, int entries, int size)
    {
        await using var writer = await store.CreateAsync();
        await Task.WhenAll(Enumerable.Range(0, entries).Select(entry => writer.AppendAsync(Bytes(entry, size))));
        return await store.RecoverAsync(writer.Id);
    }

    private async Task<LedgerStores> NewStoresAsync() => new((await postgres.StartedAsync()).ConnectionString);
}
