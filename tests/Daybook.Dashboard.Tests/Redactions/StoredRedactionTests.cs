using System.Text;
using Daybook.Embedded;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Daybook.Servers.Leaks;
using Daybook.Servers.Postgres;
using Daybook.Tiering;
using Npgsql;

namespace Daybook.Dashboard.Tests.Redactions;

/// <summary>After a redaction, no file and no row of a real store has the value.</summary>
[Integration]
public sealed class StoredRedactionTests : IDisposable
{
    private const string Card = "4111111111111111";

    private static readonly RedactionRequest s_request = new(new StreamId("payer/ann"), [1], [new("card")], "PCI");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task No_file_of_a_folder_its_tiers_or_a_later_backup_has_the_value()
    {
        await using (var first = await InFolder().OpenAsync())
            await SpreadAsync(first);
        await using var book = await InFolder().OpenAsync();
        await FillAsync(book);
        foreach (var status in book.Partitions)
            await book.OwnerOf(status.Partition).PrepareToLeaveAsync();
        await ((TieredLedgerStore)book.Storage.Value!.Ledgers).OffloadAsync();
        await book.Streams.ReadAsync(s_request.Stream).CountAsync();
        await book.Admin.BackUpAsync(Under.Folder(_folder["backups"]));
        Assert.Equal(["backups", "cache", "data/coordination", "data/ledgers", "data/read-models", "history"], Search());

        await book.Admin.RedactAsync(s_request);

        Assert.Equal(["backups"], Search());
        var later = await book.Admin.BackUpAsync(Under.Folder(_folder["backups"]));
        var restoring = Register().UseEmbedded(_folder["restored"]);
        await restoring.RestoreAsync(Under.Folder(_folder["backups"]), new() { Backup = later.Name, SideEffectsOff = false });
        await using var restored = await restoring.OpenAsync();
        Assert.Equal("[redacted]", (await restored.ReadAsync<Payer>("ann")).State!.Card);
        Assert.Equal(["backups"], Search());
        await book.DisposeAsync();
        await using var reopened = await InFolder().OpenAsync();
        Assert.Equal("last paid with [redacted]", (await reopened.ReadAsync<Merchant>("inn")).State!.Note);

        DaybookBuilder InFolder() => Register().UseEmbedded(_folder["data"]).WithTiers(tiers =>
            tiers.Memory("1 MiB").Disk(_folder["cache"], "64 MiB").Offload(Under.Folder(_folder["history"]), after: TimeSpan.Zero));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task No_row_in_PostgreSQL_has_the_value()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var book = await Register().UsePostgres(server.ConnectionString, options => options with { RequiresFsync = false })
            .OpenAsync();
        await SpreadAsync(book);
        Assert.Equal(3, (await SearchTablesAsync(server.ConnectionString)).Count); // entries, records and timers

        await book.Admin.RedactAsync(s_request);

        Assert.Empty(await SearchTablesAsync(server.ConnectionString));
        Assert.Equal("[redacted]", (await book.ReadAsync<Payer>("ann")).State!.Card);
    }

    private static DaybookBuilder Register() => new DaybookBuilder().AddHandlers(typeof(CardHandlers)).AddTimers().AddReaction<FraudCheck>()
        .Configure(options => (options.Partitions, options.SnapshotEvery) = (2, 2));

    private static async Task SpreadAsync(Book book)
    {
        var charged = await book.SendAsync(new ChargeCard("ann", "inn", Card, FraudCheck.Suspicious), new CommandId(Guid.NewGuid()));
        for (var i = 0; i < 3; i++)
            await book.SendAsync(new ShowCard("ann"), new CommandId(Guid.NewGuid()));
        await book.SendAsync(new BlockCard("ann"), new CommandId(Guid.NewGuid()));
        await book.IdleAsync();
        Assert.NotEmpty(await book.DeadLetters.ListAsync());
        await book.Projections.WaitForAsync("daybook_timers", ((Outcome.Accepted)charged).Position);
    }

    /// <summary>Enough records for a recovery point, after which older ledgers may leave their store.</summary>
    private static Task<Outcome[]> FillAsync(Book book) => Task.WhenAll(Enumerable.Range(0, 300).Select(i =>
        book.SendAsync(new ChargeCard($"p{i}", $"m{i}", "other", 1), new CommandId(Guid.NewGuid())).AsTask()));

    private static async Task<SortedSet<string>> SearchTablesAsync(string database)
    {
        var (search, tables) = (new LeakSearch(Card), new List<string>());
        await using var source = NpgsqlDataSource.Create(database);
        await using (var listing = source.CreateCommand(
            "select format('%I.%I', schemaname, tablename) from pg_tables where schemaname not in ('pg_catalog', 'information_schema')"))
        await using (var names = await listing.ExecuteReaderAsync())
        {
            while (await names.ReadAsync())
                tables.Add(names.GetString(0));
        }
        foreach (var table in tables)
        {
            await using var reading = source.CreateCommand($"select t::text, t.* from {table} t");
            await using var rows = await reading.ExecuteReaderAsync();
            while (await rows.ReadAsync())
            {
                search.In(table, Encoding.UTF8.GetBytes(rows.GetString(0)));
                foreach (var column in Enumerable.Range(1, rows.FieldCount - 1).Where(i => rows.GetDataTypeName(i) == "bytea"))
                    search.In(table, rows[column] as byte[]);
            }
        }
        return search.Places;
    }

    /// <summary>The top folders with the value, and the parts of the book's own.</summary>
    private string[] Search() =>
    [
        .. new LeakSearch(Card).InFolder(_folder.Path).Places.Select(place => place["file ".Length..].Split('/', '.'))
            .Select(path => path[0] == "data" ? $"data/{path[1]}" : path[0]).Distinct(),
    ];
}
