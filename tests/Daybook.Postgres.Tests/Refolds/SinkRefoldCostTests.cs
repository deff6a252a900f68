using Daybook.Core.Tests.Refolds;
using Daybook.Embedded;
using Daybook.EntityFrameworkCore;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Testing;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Postgres.Tests.Refolds;

/// <summary>SQLite and PostgreSQL refold no more than they must, and keep queries waiting no longer.</summary>
[Collection(BuildsCollection.Name), Integration]
public sealed class SinkRefoldCostTests(SharedPostgres postgres) : IDisposable
{
    private static readonly StreamId[] s_second = [new("sale/2")];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableTheory(typeof(MissingToolException)), InlineData(false), InlineData(true)]
    public async Task Origins_of_documents_outlive_a_restart(bool isPostgres)
    {
        var database = isPostgres ? await postgres.DatabaseAsync() : null;
        var bystander = $"bystander {Guid.NewGuid():N}";
        await using (var first = await OpenAsync())
            await SellAsync(first, "a", "b", bystander, "d");
        await using var book = await OpenAsync();

        await book.Admin.RedactAsync(new RedactionRequest(new("sale/1"), [1], [new("note")], "Ticket"));
        await book.Admin.DeleteAggregatesAsync(s_second);
        Assert.Equal(1, Trails.TimesApplied(bystander));
        await book.ExpectEqualsRebuildAsync("trails");
        await book.SendAsync(new Sell("4", "ann", "ann@example.org", "fish", StrayTrails.Stray, 1), new CommandId(Guid.NewGuid()));
        await book.WaitUntilSettledAsync();
        await book.Admin.DeleteAggregatesAsync([new("sale/4")]);

        await book.ExpectEqualsRebuildAsync("trails");
        var stored = await ((IRefoldWriter)book.Running.SetOf("trails").Host!.CurrentOf("trails")!).ReadProgressAsync();
        Assert.Equal("id/sale mixed start subjects", string.Join(' ', stored.Origins.Entries.Order(StringComparer.Ordinal)));

        ValueTask<Book> OpenAsync() => Market(database).AddProjection<StrayTrails, Trail>().OpenAsync();
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Table_is_refolded_in_the_shared_scan_without_another_build()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await Market(database).AddTableProjection<TakingsTable, TakingsRow>().OpenAsync();
        await SellAsync(book, "a", "b", "c");

        await book.Admin.DeleteAggregatesAsync(s_second);

        Assert.Equal("a|1 ann@example.org|2 c|1 fish|2",
            await Sql.QueryAsync(database, "select id || '|' || amount from daybook.projection_takings_table order by id collate \"C\""));
        Assert.Equal("1", await Sql.QueryAsync(database, "select last_build from daybook.projections where name = 'takings_table'"));
    }

    [Fact]
    public async Task Queries_in_SQLite_are_current_while_entities_are_refilled()
    {
        await using var services = new ServiceCollection()
            .AddDbContextFactory<TakingsContext>(options => options.UseSqlite($"Data Source={_folder["read-models.db"]};Pooling=false"))
            .BuildServiceProvider();
        await using var book = await Market(null).AddEntityProjection<HeldEntities>().AddProjection<MeterUsage, Usage>()
            .OpenAsync(services);
        await SellAsync(book, "a", "b");
        HeldEntities.Release = new(TaskCreationOptions.RunContinuationsAsynchronously);

        var deleting = book.Admin.DeleteAggregatesAsync(s_second).AsTask();
        await Wait.UntilAsync(() => HeldEntities.IsWaiting, "the refill had begun");
        await book.SendAsync(new ReadMeter("main", 7), new CommandId(Guid.NewGuid()));

        Assert.Equal(new Usage(7), await book.ReadModel<Usage>().GetAsync("all"));
        HeldEntities.Release.SetResult();
        await deleting;
        await using var context = await services.GetRequiredService<IDbContextFactory<TakingsContext>>().CreateDbContextAsync();
        Assert.Equal("a float", string.Join(' ', await context.Takings.Select(each => each.Id).OrderBy(id => id).ToListAsync()));
    }

    private static async Task SellAsync(Book book, params string[] notes)
    {
        foreach (var (index, note) in notes.Index())
            await book.SendAsync(new Sell($"{index + 1}", "ann", "ann@example.org", "fish", note, 1), new CommandId(Guid.NewGuid()));
        await book.WaitUntilSettledAsync();
    }

    private DaybookBuilder Market(string? database)
    {
        var builder = new DaybookBuilder().UseEmbedded(_folder.Path).Configure(options => options.Partitions = 2)
            .AddHandlers(typeof(MarketHandlers));
        return database is null ? builder : builder.UsePostgresProjections(database);
    }

    [Projection("held_entities", Categories = ["sale"])]
    public sealed class HeldEntities(DbContextOptions<TakingsContext> options) : EntityProjection<TakingsContext>(options)
    {
        public static TaskCompletionSource? Release { get; set; }

        public static bool IsWaiting { get; private set; }

        protected override async ValueTask ApplyAsync(TakingsContext context, ProjectedEvent projected, CancellationToken cancellationToken)
        {
            if (projected.Body is not Sold sold)
                return;
            IsWaiting = Release is not null;
            await (Release?.Task ?? Task.CompletedTask).WaitAsync(cancellationToken);
            context.Add(new Takings { Id = sold.Note });
        }
    }
}
