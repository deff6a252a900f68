using System.Globalization;
using Daybook.Postgres.Queries;
using Daybook.Postgres.Tests.Atomic;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Testing;

namespace Daybook.Postgres.Tests.Queries;

/// <summary>Queries of read models in PostgreSQL are current, and what that costs the server.</summary>
[Integration]
public sealed class CurrentQueryTests : IAsyncLifetime
{
    private const string Writes = "query like '%.advance(%' or query like 'with advanced %'";
    private const string LoseCommits = "delete from daybook.projection_jars_v1; update daybook.checkpoints set next_offset = 0; " +
        "update daybook.positions set position = 'o'";

    private readonly OpenedParts _parts = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("current-");
    private PostgresServer _server = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _parts.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData(false), InlineData(true)]
    public async Task Every_kind_of_query_sees_both_sides_of_the_transfer_before_it(bool isByPartition)
    {
        var book = await OpenAsync(builder =>
            isByPartition ? builder.AddProjection<UnorderedJarLevels, JarLevel>() : builder.AddProjection<OrdinaryJarLevels, JarLevel>());
        var jars = book.ReadModel<JarLevel>();
        Func<ValueTask<long>>[] queries =
        [
            async () => (await book.TotalAsync()).Changes,
            async () => (await jars.Query().OrderByDescending(jar => jar.Amount).PageAsync(100)).Items.Sum(item => item.Value.Changes),
            () => jars.Query().SumAsync(jar => (long?)jar.Changes),
            async () => (await jars.InPostgres().ToListAsync()).Sum(row => row.Value.Changes),
        ];

        for (var poured = 1; poured <= 40; poured++)
        {
            await book.PourAsync(poured % 7, 7 + (poured % 5), poured);
            Assert.Equal(2 * poured, await queries[poured % queries.Length]());
        }

        var amounts = (await jars.Query().OrderBy(jar => jar.Amount).PageAsync(100)).Items.Select(item => item.Value.Amount).ToList();
        Assert.Equal(amounts.Order(), amounts);
        Assert.Null(await jars.GetAsync("jar/none"));
        Assert.Equal(0, await jars.Query().Where(jar => jar.Changes < 0).CountAsync());
    }

    /// <summary>The server's log writer sleeps, so a crash loses the last commits of the read model.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task Query_after_a_crash_of_the_server_shows_what_the_one_before_it_showed()
    {
        var book = await OpenAsync(builder => builder.AddProjection<OrdinaryJarLevels, JarLevel>());
        await book.PourAsync(1, 2, 5);
        Assert.Equal(2, (await book.TotalAsync()).Changes);

        await _server.KillAsync();
        await _server.RestartAsync();

        await Wait.UntilAsync(
            async () =>
            {
                try
                {
                    Assert.Equal(2, (await book.TotalAsync()).Changes);
                    return true;
                }
                catch (DaybookException e) when (e.IsTransient)
                {
                    return false;
                }
            },
            "a query succeeded");
    }

    /// <summary>The runner believes that it has stored the transfer, and the query finds no row, so only its own check can
    /// notice.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task Query_that_finds_nothing_notices_a_commit_that_the_server_has_lost()
    {
        var book = await OpenWithJarsAsync();

        await _server.QueryAsync(LoseCommits);

        Assert.Equal(new JarLevel(5, 1), await book.ReadModel<JarLevel>().GetAsync("jar/j2"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Reads_by_key_that_wait_together_share_statements_and_nothing_else()
    {
        var jars = (await OpenWithJarsAsync()).ReadModel<JarLevel>();
        await _server.QueryAsync("select pg_stat_statements_reset()");

        var reads = await WhileLockedAsync(
            """update daybook.projection_jars_v1 set document = '"damaged"' where key = 'jar/j1'""",
            () =>
            [
                .. Enumerable.Range(0, 40).Select(_ => jars.GetAsync("jar/j2").AsTask()), jars.GetAsync("jar/none").AsTask(),
                jars.GetAsync("jar/j1").AsTask(),
            ]);

        var found = await Task.WhenAll(reads[..40]);
        Assert.All(found, jar => Assert.Equal(new JarLevel(5, 1), jar));
        Assert.Equal(40, found.Distinct(ReferenceEqualityComparer.Instance).Count());
        Assert.Null(await reads[40]);
        Assert.Contains("jar/j1", (await Assert.ThrowsAsync<DaybookException>(() => reads[41])).Message, StringComparison.Ordinal);
        Assert.InRange(await CallsAsync("query like '%projection_jars_v1_live%'"), 2, 20);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Reads_by_key_that_share_a_statement_notice_a_commit_that_the_server_has_lost()
    {
        var jars = (await OpenWithJarsAsync()).ReadModel<JarLevel>();

        var reads = await WhileLockedAsync(LoseCommits, () => [.. Enumerable.Range(0, 20).Select(_ => jars.GetAsync("jar/j2").AsTask())]);

        Assert.All(await Task.WhenAll(reads), jar => Assert.Equal(new JarLevel(5, 1), jar));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task First_query_does_not_take_a_lost_table_for_an_empty_one()
    {
        var book = await OpenAsync(builder => builder.AddProjection<OrdinaryJarLevels, JarLevel>());
        await book.PourAsync(1, 2, 5);
        await book.Projections.EnsureCaughtUpAsync(JarLevels.Name);

        await _server.QueryAsync("drop view daybook.projection_jars_v1_live; update daybook.checkpoints set next_offset = 0; " +
            "delete from daybook.projection_jars_v1; update daybook.positions set position = 'o'");

        JarLevel? shown = null;
        var error = await Record.ExceptionAsync(async () => shown = await book.ReadModel<JarLevel>().GetAsync("jar/j2"));
        Assert.True(error is DaybookException || shown == new JarLevel(5, 1), $"It showed '{shown}'. {error}");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Query_takes_one_statement_and_no_write_after_commands_that_the_projection_ignores()
    {
        const int Queries = 20;
        var book = await OpenAsync(builder => builder.AddProjection<FirstJar, JarLevel>());
        await book.PourAsync(0, 1, 5);
        await book.TotalAsync();

        await Wait.UntilAsync( // the periodic flush of the checkpoint, or the gate's look at the versions, may fall into a round
            async () =>
            {
                await _server.QueryAsync("select pg_stat_statements_reset()");
                for (var i = 0; i < Queries; i++)
                {
                    await book.PourAsync(1, 2, 1);
                    Assert.Equal(new JarLevel(-5, 1), await book.ReadModel<JarLevel>().GetAsync("jar/j0"));
                }
                return await CallsAsync(Writes) == 0 && await CallsAsync("query like '%projection_jars_v1_live%'") == Queries
                    && await CallsAsync("query like '%coalesce(c.next_offset%'") < Queries / 2;
            },
            "a round of queries wrote nothing, and took one statement each");
    }

    private async Task<Book> OpenWithJarsAsync()
    {
        var book = await OpenAsync(builder => builder.AddProjection<OrdinaryJarLevels, JarLevel>());
        await book.PourAsync(1, 2, 5);
        Assert.Equal(new JarLevel(5, 1), await book.ReadModel<JarLevel>().GetAsync("jar/j2"));
        return book;
    }

    /// <summary>Starts reads while the table is locked, and commits a change once a shared statement waits.</summary>
    private async Task<Task<JarLevel?>[]> WhileLockedAsync(string change, Func<Task<JarLevel?>[]> start)
    {
        await using var foreign = await Sql.ConnectAsync(_server.ConnectionString);
        await foreign.QueryAsync("begin; lock daybook.projection_jars_v1");
        var reads = start();
        await Wait.UntilAsync(
            async () => await _server.QueryAsync(
                "select count(*) from pg_stat_activity where wait_event_type = 'Lock' and query like '%key = any%'") != "0",
            "a shared statement was waiting");
        await foreign.QueryAsync($"{change}; commit");
        return reads;
    }

    private async Task<long> CallsAsync(string condition) => long.Parse(
        await _server.QueryAsync($"select coalesce(sum(calls), 0) from pg_stat_statements where {condition}"),
            CultureInfo.InvariantCulture);

    private async Task<Book> OpenAsync(Func<DaybookBuilder, DaybookBuilder> add)
    {
        var settings = new Dictionary<string, string> { ["shared_preload_libraries"] = "pg_stat_statements", ["wal_writer_delay"] = "10s" };
        _server = _parts.Own(await PostgresServer.StartAsync(new() { Settings = settings }));
        await _server.QueryAsync("create extension pg_stat_statements");
        var book = _parts.Own(await add(JarBook.In(_folder.FullName).UsePostgresProjections(_server.ConnectionString)).OpenAsync());
        await book.WaitUntilSettledAsync();
        return book;
    }

    [Projection(Name)]
    private sealed class FirstJar : JarLevels, IDocumentProjection<JarLevel>
    {
        IEnumerable<string> IDocumentProjection<JarLevel>.KeysOf(ProjectedEvent projected) =>
            KeysOf(projected).Where(key => key == "jar/j0");
    }
}
