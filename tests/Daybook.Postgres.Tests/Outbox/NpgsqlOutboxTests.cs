using System.Diagnostics;
using System.Globalization;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Daybook.Postgres.Tests.Outbox;

[Collection(SharedPostgresCollection.Name), Integration]
public sealed class NpgsqlOutboxTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Committed_commands_are_sent_through_a_pooler_in_whatever_order_they_commit()
    {
        var database = new NpgsqlConnectionStringBuilder(await postgres.DatabaseAsync()).Database!;
        await using var pooler = await PgBouncer.StartAsync(await postgres.StartedAsync());
        await using var source = NpgsqlDataSource.Create(pooler.ConnectionStringTo(database));
        await using var book = await OpenAsync(source);
        await using NpgsqlConnection slow = await source.OpenConnectionAsync(), quick = await source.OpenConnectionAsync();
        await using var first = await slow.BeginTransactionAsync();
        await first.EnqueueAsync(book, new Jot("ann", "b"));
        await first.SaveAsync("point");
        var undone = await first.EnqueueAsync(book, new Jot("ann", "x"));
        await first.RollbackAsync("point");
        var late = (await first.EnqueueAsync(book, new Jot("ann", "c"))).OutcomeAsync();

        QueuedCommand rolledBack;
        await using (var second = await quick.BeginTransactionAsync())
            rolledBack = await second.EnqueueAsync(book, new Jot("ann", "y"));
        await using var third = await quick.BeginTransactionAsync();
        var early = await third.EnqueueAsync(book, new Jot("ann", "a"));
        await third.CommitAsync();
        Assert.IsType<Outcome.Accepted>(await early.OutcomeAsync());
        await Assert.ThrowsAsync<InvalidOperationException>(() => third.EnqueueAsync(book, new Jot("ann", "z")).AsTask());
        await first.CommitAsync();

        Assert.IsType<Outcome.Accepted>(await late);
        Assert.True(await undone.OutcomeAsync() is Outcome.Rejected { Reason: "rolled-back" });
        Assert.True(await rolledBack.OutcomeAsync() is Outcome.Rejected { Reason: "rolled-back" });
        Assert.Equal("abc", (await book.ReadAsync<Diary>("ann")).State?.Text);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Transaction_in_another_database_and_a_book_that_only_checks_a_release_are_refused()
    {
        await using var source = NpgsqlDataSource.Create(await postgres.DatabaseAsync());
        await using var book = await OpenAsync(source);
        await using var check = await new DaybookBuilder().UseMemory().AddPostgresOutbox(source).WithoutProjections().OpenAsync();
        await using var other = await Sql.ConnectAsync((await postgres.StartedAsync()).ConnectionString);
        await using var transaction = await other.BeginTransactionAsync();

        foreach (var (used, error) in new[] { (book, "but the outbox is in"), (check, "has no outbox") })
        {
            Assert.Matches(error,
                (await Assert.ThrowsAsync<DaybookException>(() => transaction.EnqueueAsync(used, new Jot("a", "a")).AsTask())).Message);
        }
        Assert.DoesNotContain(check.Jobs.Status(), job => job.Name == "outbox-relay");
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Redaction_edits_a_waiting_row()
    {
        var database = await postgres.DatabaseAsync();
        await using var source = NpgsqlDataSource.Create(database);
        await using var book = await OpenAsync(source);
        await book.ForTenant("north").SendAsync(new Jot("ann", "secret-4711"), ClubHost.NewId());
        await book.Admin.SuspendTenantAsync("north");
        await using var connection = await source.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await transaction.EnqueueAsync(book.ForTenant("north"), new Jot("ann", "secret-4711"));
        await transaction.CommitAsync();

        using (book.EnterTenant("north"))
            await book.Admin.RedactAsync(new(new("diary/ann"), [1], [new("text", "gone")], "a test")).AsTask().WaitAsync(Wait.Limit);

        Assert.Equal("gone", await Sql.QueryAsync(database, "select content::json->'body'->>'text' from \"Queued Commands\""));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Idle_relays_each_send_at_most_one_statement_a_second()
    {
        var settings = new Dictionary<string, string> { ["shared_preload_libraries"] = "pg_stat_statements" };
        await using var server = await PostgresServer.StartAsync(new() { Settings = settings });
        await server.QueryAsync("create extension pg_stat_statements; create role ef login superuser; create role plain login superuser");
        await using var club = new ClubHost();
        await club.StartAsync(options => options.UseNpgsql(server.ConnectionStringTo("club", "ef")));
        await using var source = NpgsqlDataSource.Create(server.ConnectionStringTo("postgres", "plain"));
        await using var book = await OpenAsync(source);
        await club.RelayAsync(new Jot("ann", "a"));
        await server.QueryAsync("select pg_stat_statements_reset()");
        await Wait.UntilAsync(async () => await CountAsync("plain", "%order by%") >= 2, "the relays were idle");

        var start = Stopwatch.GetTimestamp();
        await server.QueryAsync("select pg_stat_statements_reset()");
        await Wait.UntilAsync(async () => await CountAsync("ef", "%order by%") >= 5, "the relay polled five times");

        foreach (var role in new[] { "ef", "plain" })
            Assert.InRange(await CountAsync(role, "%"), 1, Stopwatch.GetElapsedTime(start).TotalSeconds);

        async Task<double> CountAsync(string role, string text) => double.Parse(
            await Sql.QueryAsync(server.ConnectionString,
                $"select coalesce(sum(calls), 0) from pg_stat_statements where userid = '{role}'::regrole and query ilike '{text}'"),
            CultureInfo.InvariantCulture);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Another_connection_string_is_accepted_only_if_it_leads_to_the_same_table()
    {
        var database = await postgres.DatabaseAsync();
        await using var pooler = await PgBouncer.StartAsync(await postgres.StartedAsync());
        await using var source = NpgsqlDataSource.Create(pooler.ConnectionStringTo(new NpgsqlConnectionStringBuilder(database).Database!));
        await using var book = await OpenAsync(source);
        await using var create = source.CreateCommand("create schema north; " + PostgresOutbox.CreateTableSql("Queued Commands", "north"));
        await create.ExecuteNonQueryAsync();
        await using var direct = await Sql.ConnectAsync(database);
        await using var north = await Sql.ConnectAsync($"{database};Search Path=north");
        await using NpgsqlTransaction same = await direct.BeginTransactionAsync(), other = await north.BeginTransactionAsync();

        await Assert.ThrowsAsync<DaybookException>(() => other.EnqueueAsync(book, new Jot("ann", "x")).AsTask());
        var queued = await same.EnqueueAsync(book, new Jot("ann", "a"));
        await using var redirect = new NpgsqlCommand("set local search_path = north", direct);
        await redirect.ExecuteNonQueryAsync();
        await Assert.ThrowsAsync<DaybookException>(() => same.EnqueueAsync(book, new Jot("ann", "y")).AsTask());
        await same.CommitAsync();
        Assert.IsType<Outcome.Accepted>(await queued.OutcomeAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Dropped_failure_is_reported_as_discarded()
    {
        await using var source = NpgsqlDataSource.Create(await postgres.DatabaseAsync());
        await using var book = await OpenAsync(source);
        await using var connection = await source.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        var queued = await transaction.EnqueueAsync(book, new Sign("ann", "Annabel"));
        await transaction.CommitAsync();
        await Assert.ThrowsAsync<DaybookException>(() => queued.OutcomeAsync().AsTask());

        Assert.True(await queued.DismissAsync());

        Assert.Equal("discarded", Assert.IsType<Outcome.Rejected>(await queued.OutcomeAsync()).Reason);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Command_follows_what_committed_before_it_although_its_transaction_and_the_clock_are_earlier()
    {
        var database = await postgres.DatabaseAsync();
        await using var source = NpgsqlDataSource.Create(database);
        await using var book = await OpenAsync(source);
        var north = book.ForTenant("north");
        await north.SendAsync(new Jot("ann", "a"), ClubHost.NewId());
        await book.Admin.SuspendTenantAsync("north");
        await using NpgsqlConnection slow = await source.OpenConnectionAsync(), quick = await source.OpenConnectionAsync();
        await using NpgsqlTransaction first = await slow.BeginTransactionAsync(), second = await quick.BeginTransactionAsync();
        await first.EnqueueAsync(north, new Jot("bob", "x"));
        await second.EnqueueAsync(north, new Jot("cy", "x"));
        await second.EnqueueAsync(north, new Jot("ann", "b"));
        await second.CommitAsync();
        await Sql.QueryAsync(database, "update \"Queued Commands\" set key = '000f' || substr(key, 5) returning key");
        var last = await first.EnqueueAsync(north, new Jot("ann", "c"));
        await first.CommitAsync();

        await book.Admin.ResumeTenantAsync("north");
        await last.OutcomeAsync();

        Assert.Equal("abc", (await north.ReadAsync<Diary>("ann")).State?.Text);
    }

    private static async Task<Book> OpenAsync(NpgsqlDataSource source)
    {
        await using var create = source.CreateCommand(PostgresOutbox.CreateTableSql("Queued Commands"));
        await create.ExecuteNonQueryAsync();
        return await new DaybookBuilder().UseMemory().AddHandlers(typeof(DiaryHandlers)).AddPostgresOutbox(source, "Queued Commands")
            .Configure(options => options.RequestTimeout = options.HandlerTimeout = Wait.Limit).OpenAsync();
    }
}
