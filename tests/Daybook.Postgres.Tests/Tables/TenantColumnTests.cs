using System.ComponentModel.DataAnnotations;
using Daybook.Embedded;
using Daybook.EntityFrameworkCore;
using Daybook.Postgres.Tables;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Postgres.Tests.Tables;

/// <summary>A projection that names its tenant column cannot write the rows of another tenant.</summary>
[Collection(BuildsCollection.Name), Integration]
public sealed class TenantColumnTests(SharedPostgres postgres) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Table_keeps_equal_keys_apart_and_parks_at_a_row_of_another_tenant()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await Builder().UsePostgresProjections(database).AddTableProjection<Cities, TenantCity>().OpenAsync();

        await SellAsync(book, "north", "Oslo");
        await SellAsync(book, "south", "Oslo");
        var parked = await Assert.ThrowsAnyAsync<DaybookException>(() => SellAsync(book, "south", "Narvik"));

        Assert.Contains("tenant 'south' changes a row whose Tenant is 'north'", parked.Message, StringComparison.Ordinal);
        Assert.Equal("north|Oslo south|Oslo", await Sql.QueryAsync(database, "select * from daybook.projection_cities order by 1"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Table_whose_tenant_column_is_not_in_its_key_is_refused()
    {
        var builder = Builder().UsePostgresProjections(await postgres.DatabaseAsync()).AddTableProjection<Unkeyed, StreamRow>();

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await builder.OpenAsync());

        Assert.Contains("'[property: Key] string City' to StreamRow", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Entity_projection_parks_before_it_takes_over_the_entity_of_another_tenant()
    {
        await using var services = Services();
        await using var book = await Builder().AddEntityProjection<LastSeller>().OpenAsync(services);

        await SellAsync(book, "north", "Oslo");
        await SellAsync(book, "south", "Rome");
        var parked = await Assert.ThrowsAnyAsync<DaybookException>(() => SellAsync(book, "south", "Oslo"));

        Assert.Contains("tenant 'south' changes a SaleEntity whose Tenant", parked.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Entity_projection_without_a_declaration_or_without_its_column_is_refused()
    {
        await using var services = Services();

        var undeclared = await Assert.ThrowsAsync<DaybookException>(
            async () => await Builder().AddEntityProjection<SaleEntities>().OpenAsync(services));
        var misnamed = await Assert.ThrowsAsync<DaybookException>(
            async () => await Builder().AddEntityProjection<Misnamed>().OpenAsync(services));

        Assert.Contains("the tables of SaleEntities would mix them", undeclared.Message, StringComparison.Ordinal);
        Assert.Contains("no entity of SalesContext has a string property", misnamed.Message, StringComparison.Ordinal);
    }

    private static async Task SellAsync(Book book, string tenant, string city)
    {
        var outcome = await book.ForTenant(tenant).SendAsync(new SellIn(city, city), new CommandId(Guid.NewGuid()));
        await book.Projections.WaitForAsync("cities", Assert.IsType<Outcome.Accepted>(outcome).Position);
    }

    private ServiceProvider Services() => new ServiceCollection()
        .AddDbContextFactory<SalesContext>(options => options.UseSqlite($"Data Source={_folder["read-models.db"]};Pooling=false"))
        .BuildServiceProvider();

    private DaybookBuilder Builder() => new DaybookBuilder().UseEmbedded(_folder.Path).SeparateTenants()
        .Configure(options => options.Partitions = 1).AddHandlers(typeof(SaleHandlers));

    public sealed record TenantCity([property: Key] string Tenant, [property: Key] string City);

    /// <summary>It takes Narvik for a city of north, whoever sells there.</summary>
    [Projection("cities", TenantColumn = nameof(TenantCity.Tenant))]
    public sealed class Cities : ITableProjection<TenantCity>
    {
        public IEnumerable<RowChange<TenantCity>> ChangesOf(ProjectedEvent projected) => projected.Body is SoldIn sold
            ? [RowChange.Set(new TenantCity(sold.City == "Narvik" ? "north" : projected.Recorded.Metadata.Tenant!, sold.City))]
            : [];
    }

    [Projection("cities", TenantColumn = nameof(StreamRow.City))]
    public sealed class Unkeyed : ITableProjection<StreamRow>
    {
        public IEnumerable<RowChange<StreamRow>> ChangesOf(ProjectedEvent projected) => [];
    }

    /// <summary>Its key lacks the tenant.</summary>
    [Projection("cities", TenantColumn = nameof(SaleEntity.Tenant))]
    public sealed class LastSeller(DbContextOptions<SalesContext> options) : EntityProjection<SalesContext>(options)
    {
        protected override async ValueTask ApplyAsync(SalesContext context, ProjectedEvent projected, CancellationToken cancellationToken)
        {
            if (projected.Body is not SoldIn sold)
                return;
            var sale = new SaleEntity(sold.City, projected.Recorded.Metadata.Tenant);
            if (await context.Sales.FindAsync([sold.City], cancellationToken) is { } known)
                context.Entry(known).CurrentValues.SetValues(sale);
            else
                context.Add(sale);
        }
    }

    [Projection("cities", TenantColumn = "Customer")]
    public sealed class Misnamed(DbContextOptions<SalesContext> options) : EntityProjection<SalesContext>(options)
    {
        protected override ValueTask ApplyAsync(SalesContext context, ProjectedEvent projected, CancellationToken cancellationToken) =>
            default;
    }
}
