using System.ComponentModel.DataAnnotations;
using Daybook.EntityFrameworkCore;
using Daybook.Marten;
using Daybook.Postgres.Tables;
using Daybook.Projections;
using Marten;
using Microsoft.EntityFrameworkCore;

namespace Daybook.Postgres.Tests.Tables;

[EventType("tenant-rows.sold")]
public sealed record SoldIn(string City);

public sealed record SellIn(string Sale, string City);

[Aggregate("sale")]
public sealed record CitySale
{
    public static CitySale Create(SoldIn _) => new();
}

public static class SaleHandlers
{
    public static Decision Handle(SellIn c, CitySale? sale) => Decision.Emit(new SoldIn(c.City));
}

public sealed record TenantRow([property: Key] string Tenant, [property: Key] int Sale);

public sealed record CityRow([property: Key] string City, int Sales);

public sealed record StreamRow([property: Key] string Stream, string City);

[Projection("by_tenant", Handles = HandledRemovals.TenantDeletion)]
public sealed class ByTenant : ITableProjection<TenantRow>
{
    public IEnumerable<RowChange<TenantRow>> ChangesOf(ProjectedEvent projected) =>
        projected is { Body: SoldIn, Recorded.Stream: var stream }
            ? [RowChange.Set(new TenantRow(stream.Tenant ?? "", stream.Key[0] - '0'))]
            : [];
}

[Projection("by_city", Order = ProjectionOrder.ByCommand)]
public sealed class ByCity : ITableProjection<CityRow>
{
    public IEnumerable<RowChange<CityRow>> ChangesOf(ProjectedEvent projected) =>
        projected.Body is SoldIn sold ? [RowChange.Add(new CityRow(sold.City, 1))] : [];
}

[Projection("by_stream", Categories = ["sale"], Handles = HandledRemovals.Redaction | HandledRemovals.TenantDeletion)]
public sealed class ByStream : ITableProjection<StreamRow>
{
    public IEnumerable<RowChange<StreamRow>> ChangesOf(ProjectedEvent projected) => projected.Body switch
    {
        SoldIn sold => [RowChange.Set(new StreamRow(projected.Recorded.Stream.Value, sold.City))],
        EventRedacted redacted => [RowChange.Set(new StreamRow(redacted.Stream, redacted.Fields["/city"].Trim('"')))],
        _ => [],
    };
}

public sealed record SaleEntity(string Id, string? Tenant);

public sealed record SaleName(string Id);

public sealed class SalesContext(DbContextOptions<SalesContext> options) : DbContext(options)
{
    public DbSet<SaleEntity> Sales => Set<SaleEntity>();
}

/// <summary>It hands its events to a delegate, and throws at those that it does not know.</summary>
[Projection("sale_entities", Handles = HandledRemovals.TenantDeletion)]
public sealed class SaleEntities(DbContextOptions<SalesContext> options) : EntityProjection<SalesContext>(options)
{
    private readonly Func<object, string> _cityOf = body => ((SoldIn)body).City;

    protected override async ValueTask ApplyAsync(SalesContext context, ProjectedEvent projected, CancellationToken cancellationToken)
    {
        if (projected.Body is TenantDeleted deleted)
            await context.Sales.Where(sale => sale.Tenant == deleted.Tenant).ExecuteDeleteAsync(cancellationToken);
        else
            context.Add(new SaleEntity(_cityOf(projected.Body), projected.Recorded.Metadata.Tenant));
    }
}

[Projection("sale_documents", Handles = HandledRemovals.TenantDeletion)]
public sealed class SaleDocuments : MartenProjection
{
    protected override void Configure(StoreOptions options)
    {
        options.Schema.For<SaleEntity>();
        options.Schema.For<SaleName>();
    }

    protected override Task ApplyAsync(IDocumentOperations operations, ProjectedEvent projected, CancellationToken cancellationToken)
    {
        if (projected.Body is TenantDeleted deleted)
            operations.HardDeleteWhere<SaleEntity>(sale => sale.Tenant == deleted.Tenant);
        if (projected.Body is not SoldIn sold)
            return Task.CompletedTask;
        operations.Store(new SaleEntity(sold.City, projected.Recorded.Metadata.Tenant));
        operations.Store(new SaleName(projected.Recorded.Stream.Value));
        return Task.CompletedTask;
    }
}
