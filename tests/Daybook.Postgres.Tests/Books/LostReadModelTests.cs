using System.Data.Common;
using Daybook.Embedded;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Daybook.Postgres.Tests.Books;

/// <summary>A read model that is dropped under a running book fails its reads, shows in the health check, and is rebuilt.</summary>
[Collection(BuildsCollection.Name), Integration]
public sealed class LostReadModelTests(SharedPostgres postgres)
{
    internal const string Counts = """
        select (select document ->> 'Count' from daybook.projection_documents), (select count from daybook.projection_rows),
            (select sum(count) from daybook_own_v1.heard), (select sum(count) from daybook.raw_heard),
            (select count(*) from daybook.projection_events)
        """;

    private const string Tables = "drop table daybook.projection_documents_v1, daybook.projection_rows_v1, daybook_own_v1_b1.heard, " +
        "daybook.raw_heard, daybook.projection_events_v1 cascade";

    private readonly Outage _outage = new();

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData("drop schema daybook, daybook_own_v1, daybook_own_v1_b1 cascade")]
    [InlineData("drop schema daybook cascade")]
    [InlineData(Tables)]
    [InlineData("drop view daybook.projection_documents_v1_live, daybook.projection_rows, daybook_own_v1.heard")]
    public async Task Every_kind_in_PostgreSQL_is_rebuilt_for_the_owner_and_for_a_standby(string loss)
    {
        var database = await postgres.DatabaseAsync();
        DaybookBuilder Store(DaybookBuilder book) =>
            book.UsePostgres(database, o => o with { RequiresFsync = false, LeaseTime = Wait.Limit });
        await using var owner = await KindsBook.StartAsync(Store, isInPostgres: true, _outage);
        await owner.SpeakAsync();
        await using var standby = await KindsBook.StartAsync(Store, isInPostgres: true, _outage);
        standby.AllowsStale = true;
        await ExpectAsync(1, () => Sql.QueryAsync(database, Counts), owner, standby);

        _outage.IsOn = true;
        await Sql.ExecuteAsync(database, loss);
        Assert.Equal("Unavailable", await owner.ReadAsync());
        Assert.Equal("Unavailable", await standby.ReadAsync());
        await Task.WhenAll(ReportedAsync(owner), ReportedAsync(standby));
        await RefusedUntilAsync(() => Sql.QueryAsync(database, "select count(*) from daybook.projection_rows"), owner, standby);
        _outage.IsOn = false;

        await ExpectAsync(1, () => Sql.QueryAsync(database, Counts), owner, standby);
        await owner.SpeakAsync();
        await ExpectAsync(2, () => Sql.QueryAsync(database, Counts), owner, standby);
    }

    [Theory]
    [InlineData("DROP TABLE projection_documents_v1; DROP TABLE raw_heard; DROP TABLE projection_events")]
    [InlineData(null)]
    public async Task Every_kind_in_SQLite_is_rebuilt(string? loss)
    {
        using var folder = new TemporaryFolder();
        var file = folder["read-models.db"];
        await using var book = await KindsBook.StartAsync(book => book.UseEmbedded(folder.Path), isInPostgres: false, _outage);
        Task<string> CountsAsync() =>
            SqliteAsync(file, "SELECT (SELECT sum(count) FROM raw_heard) || '|' || count(*) FROM projection_events");
        await book.SpeakAsync();
        await ExpectAsync(1, CountsAsync, book);

        _outage.IsOn = true;
        if (loss is null)
            Array.ForEach(Directory.GetFiles(folder.Path, "read-models.db*"), File.Delete);
        else
            await SqliteAsync(file, loss);
        Assert.Equal("Unavailable", await book.ReadAsync());
        await ReportedAsync(book);
        await RefusedUntilAsync(() => SqliteAsync(file, "SELECT count(*) FROM raw_heard"), book);
        _outage.IsOn = false;

        await ExpectAsync(1, CountsAsync, book);
        await book.SpeakAsync();
        await ExpectAsync(2, CountsAsync, book);
    }

    [Fact]
    public async Task Table_in_SQLite_comes_back_although_the_book_has_no_events()
    {
        using var folder = new TemporaryFolder();
        await using var book = await KindsBook.StartAsync(book => book.UseEmbedded(folder.Path), isInPostgres: false);
        Task<string> CountAsync() => SqliteAsync(folder["read-models.db"], "SELECT count(*) FROM daybook_checkpoints WHERE NOT caught_up");
        await ExpectAsync(0, CountAsync, book);

        await SqliteAsync(folder["read-models.db"], "DROP TABLE projection_documents_v1");

        await ExpectAsync(0, CountAsync, book);
    }

    /// <summary>Waits until all read models have a number of events, and the books are healthy.</summary>
    internal static async Task ExpectAsync(int events, Func<Task<string>> counts, params KindsBook[] books)
    {
        await Wait.UntilAsync(async () => (await TryAsync(counts)).Split('|').All(count => count == $"{events}"), "the tables were whole");
        foreach (var book in books)
        {
            await Wait.UntilAsync(async () => await book.ReadAsync() == $"{events}", "the documents were whole");
            await Wait.UntilAsync(async () => (await book.HealthAsync()).Status == HealthStatus.Healthy, "the book was healthy");
        }
    }

    private static Task ReportedAsync(KindsBook book) => Wait.UntilAsync(
        async () => await book.HealthAsync() is { Status: not HealthStatus.Healthy, Data: var data }
            && data.Keys.Any(key => key.Contains("documents", StringComparison.Ordinal)),
        "the health check named the projection");

    /// <summary>No read finds the documents empty, up to and after the moment when the other read models are back.</summary>
    private static Task RefusedUntilAsync(Func<Task<string>> isBack, params KindsBook[] books) => Wait.UntilAsync(
        async () =>
        {
            var isOver = await TryAsync(isBack) == "1";
            foreach (var book in books)
                Assert.Subset(new HashSet<string> { "Unavailable", "1" }, (await book.ReadAsync()).Split(' ').ToHashSet());
            return isOver;
        },
        "the other read models were back");

    internal static async Task<string> TryAsync(Func<Task<string>> query)
    {
        try
        {
            return await query();
        }
        catch (DbException error)
        {
            return error.Message;
        }
    }

    private static async Task<string> SqliteAsync(string file, string sql)
    {
        await using var connection = new SqliteConnection($"Data Source={file};Mode=ReadWrite;Pooling=false");
        await connection.OpenAsync();
        await using var command = new SqliteCommand(sql, connection);
        return $"{await command.ExecuteScalarAsync()}";
    }
}
