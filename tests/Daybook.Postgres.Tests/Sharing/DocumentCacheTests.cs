using System.Globalization;
using Daybook.Postgres.Tests.Atomic;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Npgsql;

namespace Daybook.Postgres.Tests.Sharing;

[Integration]
public sealed class DocumentCacheTests : IAsyncLifetime
{
    private const string Table = "daybook.projection_jars_v1";

    private static readonly CommandOptions s_waiting = new() { WaitFor = [JarLevels.Name] };

    private readonly OpenedParts _parts = new();
    private NpgsqlConnection _admin = null!;
    private Book _book = null!;
    private int _pours;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _parts.DisposeAsync().AsTask();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Row_that_somebody_else_has_changed_deleted_or_moved_counts_as_it_is_stored()
    {
        await OpenAsync();

        await CacheAsync();
        await _admin.QueryAsync($"update {Table} set document = jsonb_set(document, '{{Changes}}', '1000') where key = 'jar/a'");
        await PourAsync("a", "b", 1);
        Assert.Equal(new JarLevel(-_pours, 1001), await LevelAsync("a"));
        Assert.Equal(new JarLevel(_pours, _pours), await LevelAsync("b"));

        await CacheAsync();
        await _admin.QueryAsync($"delete from {Table} where key = 'jar/a'");
        await PourAsync("a", "b", 1);
        Assert.Equal(new JarLevel(-1, 1), await LevelAsync("a"));

        await CacheAsync();
        await _admin.QueryAsync($"vacuum full {Table}");
        await PourAsync("a", "b", 1);
        Assert.Equal(new JarLevel(_pours, _pours), await LevelAsync("b"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Changes_of_a_trigger_are_kept()
    {
        await OpenAsync();
        await CacheAsync();
        await _admin.QueryAsync($$"""
            create function add_hundred() returns trigger language plpgsql as $body$
            begin
                new.document := jsonb_set(new.document, '{Changes}', to_jsonb((new.document ->> 'Changes')::integer + 100));
                return new;
            end $body$;
            create trigger add_hundred before update on {{Table}} for each row execute function add_hundred()
            """);

        for (var i = 0; i < 3; i++)
            await PourAsync("a", "b", 1);

        Assert.Equal(new JarLevel(_pours, _pours + 300), await LevelAsync("b"));
    }

    [Fact]
    public void Objects_that_are_much_larger_than_their_json_count_with_their_memory()
    {
        var account = new MemoryAccount(budget: 256 << 20, workingBytes: 1 << 20, Scheduler.ThreadPool, TimeProvider.System);
        var cache = new DocumentCaches(account).Add();

#pragma warning disable DAYBOOK900 // plumbing for providers
        cache.Set("year", new CachedDocument(new decimal[366], Bytes: 2 * 366, "(0,1)", Version: 1));
#pragma warning restore DAYBOOK900

        Assert.InRange(cache.Bytes, sizeof(decimal) * 366, 2 * sizeof(decimal) * 366);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Cached_document_is_deleted_only_if_the_stored_one_would_be()
    {
        await OpenAsync();
        await CacheAsync();
        await _admin.QueryAsync($"update {Table} set document = jsonb_set(document, '{{Amount}}', '0') where key = 'jar/a'");

        await PourAsync("b", "a", _pours);
        Assert.Equal(_pours - 1, (await LevelAsync("a"))?.Amount);
        Assert.Null(await LevelAsync("b"));

        await PourAsync("b", "c", 5);
        await PourAsync("c", "b", 5);
        Assert.Equal("jar/a", await _admin.QueryAsync($"select key from {Table}"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Cache_keeps_to_its_share_and_is_not_used_until_somebody_waits()
    {
        await OpenAsync(budget: 32 << 20);
        await _book.PourAsync(0, 1, 1);
        await Wait.UntilAsync(async () => await _admin.QueryAsync($"select count(*) from {Table}") == "2", "the documents were written");
        Assert.DoesNotContain(_book.Engine.Plan.Account.Snapshot(), use => use.Holder == "documents");

        foreach (var jars in Enumerable.Range(0, 5000).Chunk(100))
            await Task.WhenAll(jars.Select(jar => PourAsync($"x{jar}", $"y{jar}", 1)));
        await CacheAsync();

        var documents = _book.Engine.Plan.Account.Snapshot().Single(use => use.Holder == "documents");
        Assert.InRange(documents.Bytes, 1, documents.Share);
        Assert.InRange(documents.Share, 1, 1 << 20);
    }

    private async Task OpenAsync(long? budget = null)
    {
        var settings = new Dictionary<string, string> { ["shared_preload_libraries"] = "pg_stat_statements" };
        var server = _parts.Own(await PostgresServer.StartAsync(new() { Settings = settings }));
        _admin = _parts.Own(await Sql.ConnectAsync(server.ConnectionString));
        await _admin.QueryAsync("create extension pg_stat_statements");
        _book = _parts.Own(await new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(server.ConnectionString))
            .AddHandlers(typeof(JarHandlers)).AddProjection<FilledJars, JarLevel>().Configure(options => options.MemoryBudget = budget)
            .ConfigureProjections(options => options with { ReplyTimeout = Wait.Limit }).OpenAsync());
    }

    /// <summary>Pours from a to b until that loads no document. A transaction that is slow on a busy machine empties the cache.</summary>
    private Task CacheAsync() => Wait.UntilAsync(
        async () =>
        {
            var before = await LoadsAsync();
            await PourAsync("a", "b", 1);
            return await LoadsAsync() == before;
        },
        "a transfer loaded no document");

    private async Task PourAsync(string from, string to, int amount)
    {
        var outcome = await _book.SendAsync(new Pour(from, to, amount), new CommandId(Guid.NewGuid()), s_waiting);
        Assert.Null(Assert.IsType<Outcome.Accepted>(outcome).Behind);
        Interlocked.Increment(ref _pours);
    }

    private async Task<JarLevel?> LevelAsync(string jar) => await _book.ReadModel<JarLevel>().GetAsync($"jar/{jar}");

    private async Task<long> LoadsAsync() => long.Parse(
        await _admin.QueryAsync("select coalesce(sum(calls), 0) from pg_stat_statements where query like 'select key, document%any(%'"),
        CultureInfo.InvariantCulture);

    /// <summary>An empty jar has no document.</summary>
    [Projection(JarLevels.Name)]
    public sealed class FilledJars : IDocumentProjection<JarLevel>
    {
        private readonly JarLevels _all = new();

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => _all.KeysOf(projected);

        public JarLevel? Apply(string key, JarLevel? document, ProjectedEvent projected) =>
            _all.Apply(key, document, projected) is { Amount: not 0 } level ? level : null;
    }
}
