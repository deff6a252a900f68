using System.Diagnostics;
using System.Globalization;
using System.Reflection;
using System.Reflection.Emit;
using Daybook.Postgres.Tests.Atomic;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Npgsql;
using Xunit.Abstractions;

namespace Daybook.Postgres.Tests.Sharing;

/// <summary>What the read models of a book cost its database. A slow machine does less in a second, so it cannot fail a rate.</summary>
[Integration]
public sealed class WriteCountTests(ITestOutputHelper output) : IAsyncLifetime
{
    /// <summary>Each transaction of a read model has one statement that moves its checkpoints.</summary>
    private const string Commits =
        "select coalesce(sum(calls), 0) from pg_stat_statements where query like '%.advance(%' or query like 'with advanced %'";

    private readonly OpenedParts _parts = new();
    private NpgsqlConnection _admin = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _parts.DisposeAsync().AsTask();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Lone_transfer_makes_one_commit_for_both_documents()
    {
        var book = await OpenAsync(builder => builder.AddProjection<OrdinaryJarLevels, JarLevel>());
        var transfers = 0;

        await Wait.UntilAsync( // a branch that is late on a busy machine is written by itself
            async () =>
            {
                var before = (Heads: book.Partitions.Select(p => p.Head).ToList(), Commits: await NumberAsync(Commits));
                await book.PourAsync(2 * transfers, 2 * transfers + 1, 1);
                transfers++;
                await Wait.UntilAsync(async () => (await book.TotalAsync()).Changes == 2 * transfers, "both documents were written");
                await LevelAsync(book);
                return book.Partitions.Select(p => p.Head).Zip(before.Heads).Count(p => p.First != p.Second) == 2
                    && await NumberAsync(Commits) == before.Commits + 1;
            },
            "a transfer across partitions made one commit");

        Assert.Equal(new JarLevel(0, 2 * transfers), await book.TotalAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Transfer_whose_reply_waits_takes_one_commit_of_the_journal_and_one_of_the_read_model()
    {
        const int Transfers = 20;
        const string Both = $"select ({Commits}) + count(distinct xmin::text) from daybook_store.entries";
        var book = await OpenAsync(builder => builder.AddProjection<OrdinaryJarLevels, JarLevel>(), linger: Timeout.InfiniteTimeSpan);
        var (waiting, sent) = (new CommandOptions { WaitFor = [JarLevels.Name] }, 0);

        await Wait.UntilAsync( // a transaction that is slow on a busy machine is repeated
            async () =>
            {
                var before = await NumberAsync(Both);
                for (var i = 0; i < Transfers; i++, sent++)
                    await book.SendAsync(new Pour($"j{i}", $"j{i + 1}", 1), new CommandId(Guid.NewGuid()), waiting);
                var commits = await NumberAsync(Both) - before;
                output.WriteLine($"{commits} commits");
                return commits == 2 * Transfers;
            },
            "each transfer of a round took two commits");

        Assert.Equal(new JarLevel(0, 2 * sent), await book.TotalAsync());
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Under_load_a_transaction_has_many_transfers()
    {
        const int Clients = 64, Each = 200;
        var book = await OpenAsync(builder => builder.AddProjection<OrdinaryJarLevels, JarLevel>());
        var start = Stopwatch.GetTimestamp();

        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async client =>
        {
            for (var i = 0; i < Each; i++)
                await book.PourAsync(client * Each + i, 100_000 + client * Each + i, 1);
        }));
        await book.ShowsAllAsync();

        await AssertRateAsync("commits", await NumberAsync(Commits), 200, start); // 20 if no transaction is given up
        Assert.Equal(new JarLevel(0, 2 * Clients * Each), await book.TotalAsync());
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Fifty_projections_cost_little_for_commands_that_they_ignore_and_less_when_idle()
    {
        var book = await OpenAsync(builder => Enumerable.Range(0, 50).Aggregate(builder, AddIgnoring));
        await book.PourAsync(0, 1, 1);
        await StoredAsync(book);

        var start = Stopwatch.GetTimestamp();
        await _admin.QueryAsync("select 1 from pg_stat_statements_reset()");
        using var seconds = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (var i = 0; i < 10 && await seconds.WaitForNextTickAsync(); i++)
            await book.PourAsync(i, i + 1, 1);
        const string Others = "query like '%daybook_store%' and query not like '%guard(%wal()%' or query like '%pg_stat_statements%'";
        await AssertRateAsync("statements", await NumberAsync($"select sum(calls) from pg_stat_statements where not ({Others})"), 7, start);

        await StoredAsync(book);
        await PublishedAsync(3);
        start = Stopwatch.GetTimestamp();
        await _admin.QueryAsync("select 1 from pg_stat_statements_reset()");
        await PublishedAsync(4);
        await AssertRateAsync(
            "bytes of WAL", await NumberAsync($"select sum(wal_bytes) from pg_stat_statements where not ({Others})"), 400, start);
        Assert.DoesNotContain("last reported", await Builds.Node.DetailsAsync(_admin.ConnectionString), StringComparison.Ordinal);
    }

    /// <summary>Each projection needs its own class.</summary>
    private static DaybookBuilder AddIgnoring(DaybookBuilder builder, int number)
    {
        var name = $"ignoring{number}";
        var type = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName(name), AssemblyBuilderAccess.Run).DefineDynamicModule(name)
            .DefineType(name, TypeAttributes.Public, typeof(Ignoring));
        type.SetCustomAttribute(new CustomAttributeBuilder(typeof(ProjectionAttribute).GetConstructors()[0], [name]));
        Func<IProjectionSink, Ignoring, IProjectionWriter> open = (sink, projection) => sink.Writer(projection);
        return (DaybookBuilder)typeof(DaybookBuilder).GetMethod(nameof(DaybookBuilder.AddProjectionWriter))!
            .MakeGenericMethod(type.CreateType()).Invoke(builder, [open])!;
    }

    private static Task LevelAsync(Book book) => Wait.UntilAsync(
        () => book.Projections.Status.All(s => s is { State: ProjectionState.Running, Lag: 0 }), "the projections were level");

    private async Task<Book> OpenAsync(Func<DaybookBuilder, DaybookBuilder> add, TimeSpan? linger = null)
    {
        var settings = new Dictionary<string, string> { ["shared_preload_libraries"] = "pg_stat_statements", ["autovacuum"] = "off" };
        var server = _parts.Own(await PostgresServer.StartAsync(new() { Settings = settings }));
        _admin = _parts.Own(await Sql.ConnectAsync(server.ConnectionString));
        await _admin.QueryAsync("create extension pg_stat_statements");
        var store = OpenedParts.OptionsFor(server.ConnectionString);
        var builder = new DaybookBuilder().UsePostgres(store with { Linger = linger ?? store.Linger }).AddHandlers(typeof(JarHandlers))
            .Configure(options => options.Partitions = 8);
        var book = _parts.Own(await add(builder).OpenAsync());
        await Wait.UntilAsync(() => book.Projections.Status.Count == 8 * book.Projections.Registered.Count, "the projections ran");
        await LevelAsync(book);
        return book;
    }

    private Task StoredAsync(Book book) => Wait.UntilAsync(
        async () => await NumberAsync("select sum(next_offset) from daybook.checkpoints where projection like 'ignoring%'")
            == 50 * book.Partitions.Sum(p => p.Head!.Value.Value),
        "the checkpoints were stored");

    /// <summary>Waits until the node has reported a number of times.</summary>
    private async Task PublishedAsync(int times)
    {
        const string Reports = "select coalesce(sum(calls), 0) from pg_stat_statements where query like 'with reported%'";
        var goal = await NumberAsync(Reports) + times;
        await Wait.UntilAsync(async () => await NumberAsync(Reports) >= goal, "the node reported");
    }

    private async Task AssertRateAsync(string what, double count, double most, long start)
    {
        var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        output.WriteLine(FormattableString.Invariant($"{count / seconds:F1} {what} a second"));
        Assert.True(seconds >= count / most,
            $"{count} {what}:\n{await _admin.QueryAsync("select calls, wal_bytes, left(query, 80) || chr(10) from pg_stat_statements")}");
    }

    private async Task<double> NumberAsync(string sql) => double.Parse(await _admin.QueryAsync(sql), CultureInfo.InvariantCulture);

    public class Ignoring : IDocumentProjection<JarLevel>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public JarLevel? Apply(string key, JarLevel? document, ProjectedEvent projected) => document;
    }
}
