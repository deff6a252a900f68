using Daybook.Jobs;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Testing.Time;

namespace Daybook.Postgres.Tests.Queries;

[Collection(SharedPostgresCollection.Name), Integration]
public sealed class IndexKeeperTests(SharedPostgres postgres) : IAsyncLifetime
{
    private readonly Sinks _sinks = new();
    private readonly ManualTime _time = new();
    private readonly LogLines _log = new();
    private string _database = "";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _sinks.DisposeAsync();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Index_is_built_while_an_old_release_writes_and_an_interrupted_build_is_repeated()
    {
        var old = await StartAsync(new Sales());
        await using var slow = await Sql.ConnectAsync(_database);
        await slow.QueryAsync($"begin; delete from {Sales.Table} where key = md5('0')");
        using var stop = new CancellationTokenSource();
        var building = Keeper(indexes => indexes.ByDescending(o => o.At)).RoundAsync(stop.Token);
        while (!building.IsCompleted && await IndexesAsync() == "")
            await Task.Yield();

        await old.ApplyAsync(Batches.Of(0, new Sale("new", 0, default, Sales.Start.AddYears(1))));
        await Keeper(indexes => indexes.ByDescending(o => o.At)).RoundAsync(default); // another replica neither waits nor interferes
        Assert.False(building.IsCompleted);
        await stop.CancelAsync();
        await building;
        await slow.QueryAsync("rollback");
        Assert.Equal("invalid", await IndexesAsync());

        await Keeper(indexes => indexes.ByDescending(o => o.At)).RoundAsync(default);
        Assert.Equal("At,At", await IndexesAsync());
        var model = _sinks.Open(_database).ReadModel(new Sales(indexes => indexes.ByDescending(o => o.At)));
        Assert.Equal(["new", "99"], (await model.Query().OrderByDescending(o => o.At).PageAsync(2)).Items.Select(item => item.Value.Id));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Index_of_the_old_release_is_dropped_after_the_deploy_and_others_stay()
    {
        await StartAsync(new Sales(indexes => indexes.By(o => o.State)));
        await Sql.ExecuteAsync(_database, $"create index on {Sales.Table} ((document #>> '{{Id}}'))");
        var (old, next) = (Keeper(indexes => indexes.By(o => o.State)), Keeper(indexes => indexes.By(o => o.Buyer)));
        await old.RoundAsync(default);
        await next.RoundAsync(default);
        Assert.Equal("Buyer,Buyer,Id,State,State", await IndexesAsync());

        _time.Advance(IndexKeeper.Grace);
        await old.RoundAsync(default);
        await next.RoundAsync(default);
        Assert.Equal("Buyer,Buyer,Id", await IndexesAsync());

        await old.RoundAsync(default); // it still runs after all, and the two do not keep undoing each other
        await next.RoundAsync(default);
        Assert.Equal("Buyer,Buyer,Id,State,State", await IndexesAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Index_that_a_stored_value_does_not_fit_is_reported_and_holds_up_nothing()
    {
        var writer = await StartAsync(new Sales());
        var random = new Random(1);
        var sale = new Sale("long", 0, default, Sales.Start, new([.. Enumerable.Range(0, 9000).Select(_ => (char)random.Next('a', 'z'))]));
        await writer.ApplyAsync(Batches.Of(0, sale));

        await using var jobs = new JobSupervisor(Scheduler.ThreadPool, _time);
        var job = Keeper(indexes => _ = (indexes.By(o => o.Note), indexes.By(o => o.State))).Start(jobs);
        await jobs.SettledAsync();

        Assert.Equal("Note,State,State", await IndexesAsync()); // the documents of tenants fit
        Assert.Contains("cannot be updated", job.Status().Reason, StringComparison.Ordinal);
        Assert.Contains(_log.Lines, line => line.Contains("cannot be updated", StringComparison.Ordinal));
        await writer.ApplyAsync(Batches.Of(1, sale with { Id = "another" }));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Book_adds_the_indexes_of_a_list_of_properties_to_an_existing_table()
    {
        await _sinks.Open(_database = await postgres.DatabaseAsync()).Writer(new ListedSales()).StartAsync(default, new Epoch(1));
        Assert.Equal("At,At,Buyer,Buyer", await IndexesAsync());
        var names = await Sql.QueryAsync(_database,
            "select string_agg('daybook.' || indexname, ',') from pg_indexes where indexname ~ '_b1$'");
        await Sql.ExecuteAsync(_database, $"drop index {names}; delete from daybook.checkpoints");

        await using var book = await new DaybookBuilder().UseMemory().UsePostgresProjections(_database)
            .AddHandlers(typeof(Atomic.JarHandlers)).AddProjection<ListedSales, Sale>().OpenAsync();

        while (await IndexesAsync() != "At,At,Buyer,Buyer")
            await Task.Yield();
    }

    private async Task<IProjectionWriter> StartAsync(Sales code)
    {
        var writer = _sinks.Open(_database = await postgres.DatabaseAsync()).Writer(code);
        await writer.StartAsync(default, new Epoch(1));
        await Sales.FillAsync(_database, 0, 100);
        return writer;
    }

    private IndexKeeper Keeper(Action<DocumentIndexes<Sale>> declare)
    {
        var sink = _sinks.Open(_database);
        sink.Writer(new Sales(declare));
        return new IndexKeeper(sink, _time, _log);
    }

    /// <summary>The first property of each index.</summary>
    private Task<string> IndexesAsync() => Sql.QueryAsync(_database, """
        select coalesce(string_agg(name, ',' order by name), '') from (
            select case when indisvalid then substring(pg_get_indexdef(indexrelid) from '\{(\w+)\}') else 'invalid' end as name
            from pg_index where indexprs is not null and indrelid::regclass::text like '%sales_v1') names
        """);
}
