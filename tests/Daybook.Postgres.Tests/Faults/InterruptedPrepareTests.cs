using Daybook.Postgres.Tests.Atomic;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;

namespace Daybook.Postgres.Tests.Faults;

/// <summary>
/// If a query fails between parsing and execution while Npgsql prepares it, Npgsql expects no rows from it on that connection.
/// A <c>reindex</c> blocks queries at that point.
/// </summary>
[Integration]
public sealed class InterruptedPrepareTests
{
    private const string PreparesAtOnce = ";Max Auto Prepare=100;Auto Prepare Min Usages=1";
    private const string Blocked =
        "select count(*) from pg_stat_activity where wait_event_type = 'Lock' and clock_timestamp() - query_start > '1 s'";

    [SkippableFact(typeof(MissingToolException))]
    public async Task Query_after_a_cancelled_one_succeeds_or_fails_as_transient()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var book = await OpenAsync(server);
        await book.PourAsync(0, 1, 1);
        await book.ShowsAllAsync();
        var jars = book.ReadModel<JarLevel>();
        var key = await server.QueryAsync($"select min(key) from daybook.projection_{JarLevels.Name}");
        await using (await ReindexAsync(server))
        {
            using var caller = new CancellationTokenSource();
            var query = jars.GetAsync(key, caller.Token).AsTask();
            await Wait.UntilAsync(async () => await server.QueryAsync(Blocked) != "0", "the query was blocked");
            await caller.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => query);
        }

        var failures = new List<Exception>();
        for (var i = 0; i < 100; i++) // enough to use each pooled connection
        {
            if (await Record.ExceptionAsync(async () => Assert.NotNull(await jars.GetAsync(key))) is { } failure)
                failures.Add(failure);
        }

        Assert.All(failures, failure => Assert.Equal(ErrorCode.Unavailable, Assert.IsType<DaybookException>(failure).Code));
        Assert.InRange(failures.Count, 0, 1);
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData(true), InlineData(false)]
    public async Task Projection_is_exact_after_its_first_load_timed_out(bool loadsFindRows)
    {
        await using var server = await PostgresServer.StartAsync();
        await using var book = await OpenAsync(server);
        await using (await ReindexAsync(server))
        {
            await book.PourAsync(0, 1, 1);
            await Wait.UntilAsync(async () => await server.QueryAsync(Blocked) != "0", "the batch was blocked");
        }

        for (var i = 1; i < 50; i++)
        {
            var jar = loadsFindRows ? 0 : 2 * i;
            await book.PourAsync(jar, jar + 1, 1);
            await book.ShowsAllAsync();
        }

        Assert.Equal(new JarLevel(0, 100), await book.TotalAsync());
    }

    private static async Task<Book> OpenAsync(PostgresServer server)
    {
        var book = await new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(server.ConnectionString + PreparesAtOnce))
            .AddHandlers(typeof(JarHandlers)).AddProjection<OrdinaryJarLevels, JarLevel>().OpenAsync();
        await Wait.UntilAsync(
            () => book.Projections.Status.Count(each => each.State == ProjectionState.Running) == book.Partitions.Count,
            "the projection ran");
        return book;
    }

    /// <summary>Locks the indexes of the documents until it is disposed.</summary>
    private static async Task<IAsyncDisposable> ReindexAsync(PostgresServer server)
    {
        var table = await server.QueryAsync($"select tablename from pg_tables where tablename like 'projection_{JarLevels.Name}%'");
        var holder = await Sql.ConnectAsync(server.ConnectionString);
        await holder.QueryAsync($"begin; reindex table daybook.{table}");
        return holder;
    }
}
