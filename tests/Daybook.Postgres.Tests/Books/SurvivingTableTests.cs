using System.Data.Common;
using Daybook.Embedded;
using Daybook.EntityFrameworkCore;
using Daybook.Hosting;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Daybook.Postgres.Tests.Books;

/// <summary>A rebuild never applies events a second time to a raw projection's table that has survived the loss.</summary>
[Collection(BuildsCollection.Name), Integration]
public sealed class SurvivingTableTests(SharedPostgres postgres)
{
    private const string Totals = "create table if not exists totals (count integer)";
    private const string Sums = "select (select sum(count) from totals) || '|' || (select sum(count) from details)";

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Projection_waits_for_empty_tables_after_the_schema_was_dropped()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await StartAsync(book => book.UseMemory().UsePostgresProjections(database));
        await SpeakAsync(book, () => Sql.QueryAsync(database, Sums));

        await Sql.ExecuteAsync(database, "drop schema daybook cascade");

        await Wait.UntilAsync(
            () => book.Projections.Status.Any(run => run.Error?.Contains("has rows", StringComparison.Ordinal) == true),
            "the projection was held back");
        Assert.Equal("1|1", await Sql.QueryAsync(database, Sums));
        await Sql.ExecuteAsync(database, "truncate totals, details");
        await UntilWholeAsync(() => Sql.QueryAsync(database, Sums));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Table_that_existed_in_PostgreSQL_must_be_dropped_too()
    {
        var database = await postgres.DatabaseAsync();
        await Sql.ExecuteAsync(database, Totals);
        await LoseOneByOneAsync(book => book.UseMemory().UsePostgresProjections(database), sql => Sql.QueryAsync(database, sql));
    }

    [Fact, Soak]
    public async Task Table_that_existed_in_SQLite_must_be_dropped_too()
    {
        using var folder = new TemporaryFolder();
        var file = folder["read-models.db"];
        await using (var earlier = await KindsBook.StartAsync(book => book.UseEmbedded(folder.Path), isInPostgres: false))
            await Wait.UntilAsync(async () => await earlier.ReadAsync() == "0", "the file was created");
        await QueryAsync(Totals);
        await LoseOneByOneAsync(book => book.UseEmbedded(folder.Path), QueryAsync);

        async Task<string> QueryAsync(string sql)
        {
            await using var connection = new SqliteConnection($"Data Source={file};Pooling=false");
            await connection.OpenAsync();
            await using var command = new SqliteCommand(sql, connection);
            return $"{await command.ExecuteScalarAsync()}";
        }
    }

    private static async Task LoseOneByOneAsync(Func<DaybookBuilder, DaybookBuilder> store, Func<string, Task<string>> query)
    {
        await using var book = await StartAsync(store);
        await SpeakAsync(book, () => query(Sums));

        await query("drop table details");

        await Wait.UntilAsync(
            async () => await book.HealthAsync() is { Status: HealthStatus.Unhealthy, Data: var data }
                && data.Values.Any(what => $"{what}".Contains("drop its other tables", StringComparison.Ordinal)),
            "the health check asked for the other table");
        Assert.Equal("1", await query("select sum(count) from totals"));
        await query("drop table totals");
        await UntilWholeAsync(() => query(Sums));
    }

    private static async Task<KindsBook> StartAsync(Func<DaybookBuilder, DaybookBuilder> store)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddDaybook(book => store(book).AddHandlers(typeof(TalkHandlers)).Configure(o => (o.Partitions, o.LowDiskBytes) = (2, 0))
            .ConfigureProjections(o => o with { MaxRetryDelay = TimeSpan.FromMilliseconds(200) }).AddEntityProjection<TwoTables>());
        var host = builder.Build();
        await host.StartAsync(TalkBook.Limit);
        return new(host, isInPostgres: false);
    }

    private static async Task SpeakAsync(KindsBook book, Func<Task<string>> sums)
    {
        await book.SpeakAsync();
        await UntilWholeAsync(sums);
    }

    private static Task UntilWholeAsync(Func<Task<string>> sums) =>
        Wait.UntilAsync(async () => await LostReadModelTests.TryAsync(sums) == "1|1", "both tables had the event once");

    [Projection("two")]
    private sealed class TwoTables : IRelationalProjection
    {
        public async ValueTask CreateAsync(DbConnection connection, CancellationToken cancellationToken = default)
        {
            await HeardRaw.RunAsync(connection, Totals);
            await HeardRaw.RunAsync(connection, "create table if not exists details (count integer)");
        }

        public async ValueTask ApplyAsync(DbConnection connection, ProjectionBatch batch, CancellationToken cancellationToken = default)
        {
            await HeardRaw.RunAsync(connection, $"insert into totals values ({batch.Events.Count})");
            await HeardRaw.RunAsync(connection, $"insert into details values ({batch.Events.Count})");
        }
    }
}
