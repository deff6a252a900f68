using Daybook.Embedded;
using Daybook.EntityFrameworkCore;
using Daybook.Marten;
using Daybook.Postgres.Tests.Builds;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Postgres.Tests.Tables;

/// <summary>What each kind of read model has left after a tenant was deleted, or an event redacted.</summary>
[Collection(BuildsCollection.Name), Integration]
public sealed class TenantRowTests(SharedPostgres postgres) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Declaring_table_loses_the_rows_of_the_tenant_in_every_build_and_another_is_refolded()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await Builder().UsePostgresProjections(database).AddTableProjection<ByTenant, TenantRow>()
            .AddTableProjection<ByCity, CityRow>().OpenAsync();
        await SellAsync(book, "north", ("1", "Oslo"), ("2", "Bergen"), ("3", "Narvik"), ("4", "Bodø"));
        await SellAsync(book, "north-2", ("1", "Oslo"), ("2", "Paris"));
        await SellAsync(book, null, ("1", "Bergen"));
        await SellAsync(book, "north", ("5", "Paris"), ("6", "Narvik"));
        Assert.Contains("shown", await Node.DoAsync(database, "rebuild by_tenant"), StringComparison.Ordinal);

        await book.Admin.DeleteTenantAsync("north");

        foreach (var table in new[] { "projection_by_tenant_v1", "projection_by_tenant_v1_b2" })
            Assert.Equal("|1 north-2|1 north-2|2",
                await Sql.QueryAsync(database, $"select tenant, sale from daybook.{table} order by 1, 2"));
        Assert.Equal("Bergen|1 Oslo|1 Paris|1", await Sql.QueryAsync(database, "select * from daybook.projection_by_city order by 1"));
        Assert.Equal("north-2|1 north-2|2",
            await Sql.QueryAsync(database, "select tenant, sale from daybook.daybook_owners_by_tenant_v1_b1 order by 1, 2"));
        Assert.Equal(
            "", await Sql.QueryAsync(database, "select city from daybook.daybook_owners_by_city_v1_b1 where city in ('Narvik', 'Bodø')"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Rows_without_a_recorded_owner_go_by_their_stored_name_and_a_declaring_table_gets_redactions()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await Builder().UsePostgresProjections(database).AddTableProjection<ByStream, StreamRow>().OpenAsync();
        foreach (var tenant in new[] { "north", "north-2", null })
            await SellAsync(book, tenant, ("1", "Oslo"));
        await Sql.ExecuteAsync(database, "drop table daybook.daybook_owners_by_stream_v1_b1");

        await book.Admin.RedactAsync(new RedactionRequest(new StreamId("sale/1"), [1], [new("city")], "Ticket 1"));
        await book.Admin.DeleteTenantAsync("north");

        Assert.Equal("sale/1|[redacted] sale/@tenant:north-2/1|Oslo",
            await Sql.QueryAsync(database, "select * from daybook.projection_by_stream order by stream collate \"C\""));
    }

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Entities_go_when_their_projection_handles_the_deletion(bool isPostgres)
    {
        var database = isPostgres ? await postgres.DatabaseAsync() : null;
        await using var services = new ServiceCollection().AddDbContextFactory<SalesContext>(options => _ = database is null
            ? options.UseSqlite($"Data Source={_folder["read-models.db"]};Pooling=false")
            : options.UseNpgsql(database)).BuildServiceProvider();
        var builder = Builder().AddEntityProjection<SaleEntities>();
        await using var book = await (database is null ? builder : builder.UsePostgresProjections(database)).OpenAsync(services);
        await SellAsync(book, "north", ("1", "Oslo"));
        await SellAsync(book, "south", ("1", "Rome"));

        await book.Admin.RedactAsync(new RedactionRequest(new StreamId("sale/@tenant:south/1"), [1], [new("city")], "Ticket 1"));
        await book.Admin.DeleteTenantAsync("north");

        await using var context = await services.GetRequiredService<IDbContextFactory<SalesContext>>().CreateDbContextAsync();
        Assert.Equal("south", Assert.Single(await context.Sales.AsAsyncEnumerable().ToListAsync()).Tenant);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Documents_of_Marten_go_by_their_stored_name_or_when_their_projection_handles_the_deletion()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await Builder().UsePostgresProjections(database).AddMartenProjection<SaleDocuments>().OpenAsync();
        await SellAsync(book, "north", ("1", "Oslo"));
        await SellAsync(book, "south", ("1", "Rome"));

        await book.Admin.DeleteTenantAsync("north");

        Assert.Equal("saleentity/Rome salename/sale/@tenant:south/1",
            await Sql.QueryAsync(database, "select key from daybook.projection_sale_documents_v1 order by 1"));
    }

    /// <summary>Each sale is written by itself. Without a tenant, it still names one in its metadata.</summary>
    private static async Task SellAsync(Book book, string? tenant, params (string Sale, string City)[] sales)
    {
        foreach (var (sale, city) in sales)
        {
            var (command, id) = (new SellIn(sale, city), new CommandId(Guid.NewGuid()));
            var accepted = Assert.IsType<Outcome.Accepted>(await (tenant is null
                ? book.SendAsync(command, id, new CommandOptions { Tenant = "north" })
                : book.ForTenant(tenant).SendAsync(command, id)));
            foreach (var name in book.Projections.Status.Select(status => status.Projection.Name).Distinct())
                await book.Projections.WaitForAsync(name, accepted.Position);
        }
    }

    private DaybookBuilder Builder() =>
        new DaybookBuilder().UseEmbedded(_folder.Path).Configure(options => options.Partitions = 2).AddHandlers(typeof(SaleHandlers));
}
