using Daybook.Postgres.Ledgers;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Subjects;
using Daybook.Postgres.Tests.Books;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Npgsql;

namespace Daybook.Postgres.Tests.Settings;

/// <summary>The timeouts of a database cannot keep long work from ever finishing.</summary>
[Collection(BuildsCollection.Name), Integration]
public sealed class ServerTimeoutTests(SharedPostgres postgres)
{
    private const string Limits = ";Options=-c statement_timeout=500 -c idle_in_transaction_session_timeout=500 -c lock_timeout=100";

    private const string Slow =
        "create function slow() returns trigger language plpgsql as 'begin perform pg_sleep(0.7); return null; end'";

    [SkippableFact(typeof(MissingToolException))]
    public async Task Maintenance_runs_without_limits_and_gives_the_session_its_own_back()
    {
        await using var connection = new NpgsqlConnection(await postgres.DatabaseAsync() + Limits);
        await connection.OpenAsync();
        await connection.QueryAsync("set lock_timeout = 250");

        await connection.MaintainAsync(
            "create table seen as select current_setting('statement_timeout') a, current_setting('lock_timeout') b", default);
        await Assert.ThrowsAsync<PostgresException>(() => connection.MaintainAsync("vacuum nothing_there", default));

        Assert.Equal("0|0|500ms|250ms",
            await connection.QueryAsync("select a, b, current_setting('statement_timeout'), current_setting('lock_timeout') from seen"));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Slow_migrations_finish()
    {
        var database = await postgres.DatabaseAsync();
        await Sql.ExecuteAsync(database,
            "create function slow() returns event_trigger language plpgsql as 'begin perform pg_sleep(0.7); end'; " +
            "create event trigger slow on ddl_command_start when tag in ('CREATE SCHEMA') execute function slow()");
        await using var sinks = new Sinks();

        await using var store = await PostgresLedgerStore.OpenAsync(new() { ConnectionString = database + Limits, RequiresFsync = false });
        await sinks.Open(database + Limits).OpenAsync();
        await new PostgresSubjectKeyStore(database + Limits).FindAsync(["ann"]);

        Assert.Equal("3", await Sql.QueryAsync(database, "select count(*) from pg_namespace where nspname like 'daybook%'"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Batch_that_was_cancelled_is_repeated_without_the_limit()
    {
        var database = await postgres.DatabaseAsync();
        await using var sinks = new Sinks();
        var sink = sinks.Open(database + Limits);
        var (writer, batch) = (sink.Writer(new Hearing()), Batches.Of(0, new Said("words")));
        await writer.StartAsync(default, new Epoch(1));
        await Sql.ExecuteAsync(
            database, $"{Slow}; create trigger slow after insert on daybook.projection_heard_v1 execute function slow()");

        Assert.True((await Assert.ThrowsAsync<DaybookException>(async () => await writer.ApplyAsync(batch))).IsTransient);
        await writer.ApplyAsync(batch);

        Assert.Equal("2", await Sql.QueryAsync(database, "select count(*) from daybook.projection_heard"));
    }
}
