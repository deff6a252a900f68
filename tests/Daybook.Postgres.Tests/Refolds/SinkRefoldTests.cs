using Daybook.Core.Tests.Refolds;
using Daybook.Embedded;
using Daybook.EntityFrameworkCore;
using Daybook.Marten;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Leaks;
using Daybook.Testing;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Postgres.Tests.Refolds;

/// <summary>Every kind of projection follows removals in SQLite and PostgreSQL.</summary>
[Collection(BuildsCollection.Name), Integration]
public sealed class SinkRefoldTests(SharedPostgres postgres) : IDisposable
{
    private static readonly StreamId[] s_second = [new("sale/2")];

    private readonly TemporaryFolder _folder = new();

    public static TheoryData<int> Seeds => Tier.Range(1, 12, [1]);

    public void Dispose() => _folder.Dispose();

    [Theory, MemberData(nameof(Seeds))]
    public async Task Documents_and_entities_in_SQLite_equal_the_remaining_events(int seed)
    {
        await using var services = Services(options => options.UseSqlite($"Data Source={_folder["read-models.db"]};Pooling=false"));
        var run = new MarketRun(seed, () => MarketRun.AddDocuments(Folder()).AddEntityProjection<TakingsEntities>().OpenAsync(services))
        {
            CompareOthers = (book, lines) => ExpectEntitiesAsync(book, services, lines),
        };

        await run.RunAsync(removals: Tier.Size(4, 8));

        Assert.Empty(new LeakSearch(run.Removed).InFolder(_folder.Path).Places);
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Seeds))]
    public async Task Read_models_in_PostgreSQL_equal_the_remaining_events(int seed)
    {
        var database = await postgres.DatabaseAsync();
        await using var services = Services(options => options.UseNpgsql(database));
        var run = new MarketRun(seed, () => MarketRun.AddDocuments(Server(database)).AddTableProjection<TakingsTable, TakingsRow>()
            .AddRawProjection<TakingsRaw>().AddEntityProjection<TakingsEntities>().AddMartenProjection<TakingsDocuments>()
            .OpenAsync(services))
        {
            CompareOthers = async (book, lines) =>
            {
                await ExpectEntitiesAsync(book, services, lines);
                await ExpectAsync(book, "takings_table", "select id || '|' || amount from daybook.projection_takings_table", lines);
                await ExpectAsync(book, "takings_raw", "select id || '|' || amount from takings_raw", lines);
                await ExpectAsync(book, "takings_marten",
                    "select (document ->> 'Id') || '|' || (document ->> 'Amount') from daybook.projection_takings_marten", lines);
            },
        };

        await run.RunAsync(removals: Tier.Size(4, 8));

        Assert.Equal("", await TablesWithAsync(database, string.Join('|', run.Removed)));

        async Task ExpectAsync(Book book, string projection, string query, IReadOnlyList<SaleLine> lines)
        {
            await book.Projections.EnsureCaughtUpAsync(projection);
            var stored = await Sql.QueryAsync(database, $"select * from ({query}) q (line) order by line collate \"C\"");
            Assert.Equal(Takings.Of(lines), stored);
        }
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Earlier_version_is_dropped_and_a_projection_that_is_gone_is_named()
    {
        var database = await postgres.DatabaseAsync();
        await using (var first = await Market(database).AddProjection<Stalls, StallLog>().AddProjection<MeterUsage, Usage>().OpenAsync())
            await SellAsync(first, "kept", "secret");
        await using var book = await Market(database).AddProjection<SecondStalls, StallLog>().OpenAsync();

        var report = await book.Admin.DeleteAggregatesAsync(s_second);

        Assert.Equal("", await TablesWithAsync(database, "secret"));
        Assert.Equal("2", await Sql.QueryAsync(database, "select version from daybook.builds where projection = 'stalls'"));
        Assert.Contains(report.Unreachable, each => each.Contains("'usage'", StringComparison.Ordinal));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Rebuild_after_a_removal_skips_what_the_operator_has_skipped()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await Market(database).AddTableProjection<TakingsTable, TakingsRow>().OpenAsync();
        await SellAsync(book, "a", "secret");
        await book.SendAsync(new Sell("3", "ann", "ann@example.org", "fish", TakingsTable.Poison, 1), new CommandId(Guid.NewGuid()));
        await Wait.UntilAsync(() => book.Projections.Status.Any(status => status.ParkedAt is not null), "it was parked");
        book.Projections.Skip("takings_table", book.Projections.Status.First(status => status.ParkedAt is not null).ParkedAt!.Position);

        await book.Admin.DeleteAggregatesAsync(s_second);

        Assert.Equal("1", await Sql.QueryAsync(database, "select amount from daybook.projection_takings_table where id = 'fish'"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Raw_projection_on_tables_that_it_did_not_create_refuses_the_removal()
    {
        var database = await postgres.DatabaseAsync();
        await Sql.ExecuteAsync(database, "create table takings_raw (id text primary key, amount int)");
        await using var book = await Market(database).AddRawProjection<TakingsRaw>().OpenAsync();
        await SellAsync(book, "a", "b");

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.Admin.DeleteAggregatesAsync(s_second));

        Assert.Contains("'takings_raw'", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>The removal races with the projection's first claim, so this takes several tries.</summary>
    [Fact, Soak]
    public async Task Removal_right_after_the_first_start_waits_for_a_projection_to_create_its_tables()
    {
        for (var round = 0; round < 20; round++)
        {
            using var folder = new TemporaryFolder();
            await using var services = Services(options => options.UseSqlite($"Data Source={folder["read-models.db"]};Pooling=false"));
            await using var book = await MarketRun.AddDocuments(new DaybookBuilder().UseEmbedded(folder.Path))
                .AddEntityProjection<TakingsEntities>().OpenAsync(services);
            await book.SendAsync(new Sell("2", "ann", "ann@example.org", "fish", "a", 1), new CommandId(Guid.NewGuid()));

            Assert.Null(await Record.ExceptionAsync(async () => await book.Admin.DeleteAggregatesAsync(s_second)));
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Refill_keeps_views_and_does_not_delete_from_a_table_that_refers_to_its_rows()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await Market(database).AddRawProjection<TakingsRaw>().OpenAsync();
        await SellAsync(book, "a", "b", "c");
        await Sql.ExecuteAsync(database, "create view fish as select amount from takings_raw where id = 'fish'");
        await book.Admin.DeleteAggregatesAsync(s_second);
        Assert.Equal("2", await Sql.QueryAsync(database, "select * from fish"));
        await Sql.ExecuteAsync(
            database, "create table likes (id text references takings_raw on delete cascade); insert into likes values ('a')");

        var report = await book.Admin.DeleteAggregatesAsync([new("sale/3")], new RemovalOptions { Force = true });

        Assert.Equal("a", await Sql.QueryAsync(database, "select * from likes"));
        Assert.Contains(report.Unreachable, each => each.Contains("likes", StringComparison.Ordinal));
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData(false), InlineData(true), Soak]
    public async Task Read_model_that_does_not_fit_into_memory_follows_too(bool isPostgres)
    {
        const int Sales = 300;
        var builder = isPostgres ? Server(await postgres.DatabaseAsync()) : Folder();
        await using var book = await builder.Configure(options => options.MemoryBudget = 64 << 20).AddHandlers(typeof(MarketHandlers))
            .AddProjection<LargeNotes, Previous>().OpenAsync();
        await SellAsync(book, [.. Enumerable.Range(0, Sales).Select(number => $"{number}")]);

        await book.PersonalData.ForgetAsync(new("buyer/ann"));

        Assert.Equal(Sales, await book.ReadModel<Previous>().QueryAsync().CountAsync(each => each.Value.Note!.StartsWith('-')));
        Assert.Equal(isPostgres ? 2 : 1, book.Projections.Status.First(status => status.IsCurrent).Build);
    }

    private static ServiceProvider Services(Action<DbContextOptionsBuilder> configure) =>
        new ServiceCollection().AddDbContextFactory<TakingsContext>(configure).BuildServiceProvider();

    private static async Task ExpectEntitiesAsync(Book book, ServiceProvider services, IReadOnlyList<SaleLine> lines)
    {
        await book.Projections.EnsureCaughtUpAsync("takings_entities");
        await using var context = await services.GetRequiredService<IDbContextFactory<TakingsContext>>().CreateDbContextAsync();
        var rows = await context.Takings.AsAsyncEnumerable().Select(each => $"{each.Id}|{each.Amount}").ToListAsync();
        Assert.Equal(Takings.Of(lines, TakingsContext.FirstRow), string.Join(' ', rows.Order(StringComparer.Ordinal)));
    }

    private static Task<string> TablesWithAsync(string database, string pattern) => Sql.QueryAsync(database, $"""
        select tablename from pg_tables where schemaname not in ('pg_catalog', 'information_schema')
        and query_to_xml(format('select t::text from %I.%I t', schemaname, tablename), false, false, '')::text ~ '{pattern}'
        """);

    private static async Task SellAsync(Book book, params string[] notes)
    {
        foreach (var (index, note) in notes.Index())
            await book.SendAsync(new Sell($"{index + 1}", "ann", "ann@example.org", "fish", note, 1), new CommandId(Guid.NewGuid()));
        await book.WaitUntilSettledAsync();
    }

    private DaybookBuilder Folder() => new DaybookBuilder().UseEmbedded(_folder.Path).Configure(options => options.Partitions = 2);

    private DaybookBuilder Server(string database) =>
        Folder().UsePostgresProjections(database, options => options with { RebuildShare = 1 });

    private DaybookBuilder Market(string database) => Server(database).AddHandlers(typeof(MarketHandlers));

    [Projection("stalls", Version = 2)]
    public sealed class SecondStalls : IDocumentProjection<StallLog>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => new Stalls().KeysOf(projected);

        public StallLog? Apply(string key, StallLog? document, ProjectedEvent projected) => new Stalls().Apply(key, document, projected);
    }

    [Projection("large")]
    public sealed class LargeNotes : IDocumentProjection<Previous>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Sold ? [projected.Recorded.Stream.Value] : [];

        public Previous? Apply(string key, Previous? document, ProjectedEvent projected) =>
            new((((Sold)projected.Body).Email ?? "").PadRight(30_000, '-'));
    }
}
