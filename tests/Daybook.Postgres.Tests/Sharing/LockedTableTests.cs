using Daybook.Postgres.Tests.Atomic;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;

namespace Daybook.Postgres.Tests.Sharing;

/// <summary>The book is next to its read models, so a shared transaction also checks the server's history.</summary>
[Integration]
public sealed class LockedTableTests
{
    /// <summary>A shared transaction gives up long before.</summary>
    private const string WaitingAlone =
        "select count(*) from pg_stat_activity where wait_event_type = 'Lock' and clock_timestamp() - query_start > '1 s'";

    [SkippableFact(typeof(MissingToolException))]
    public async Task J8_locked_table_is_not_taken_for_an_outage_of_the_database()
    {
        using var log = new LogLines();
        await using var server = await PostgresServer.StartAsync();
        await using var book = await new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(server.ConnectionString))
            .AddHandlers(typeof(JarHandlers)).AddProjection<OrdinaryJarLevels, JarLevel>().OpenAsync(logging: log);
        await book.PourAsync(0, 1, 1);
        await book.ShowsAllAsync();
        await Wait.UntilAsync(() => book.Projections.Status.All(each => each.State == ProjectionState.Running), "the projection ran");
        await using var holder = await Sql.ConnectAsync(server.ConnectionString);
        await holder.QueryAsync($"begin; lock table daybook.projection_{JarLevels.Name}_v1");

        await book.PourAsync(0, 1, 1);
        await Wait.UntilAsync(async () => await server.QueryAsync(WaitingAlone) != "0", "the batch waited by itself");
        await holder.QueryAsync("rollback");

        await book.ShowsAllAsync();
        Assert.Equal(new JarLevel(0, 4), await book.TotalAsync());
        Assert.DoesNotContain(log.Lines, line => line.Contains("cannot be used", StringComparison.Ordinal));
    }
}
