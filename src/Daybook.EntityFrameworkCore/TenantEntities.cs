using System.Reflection;
using Daybook.Projections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Daybook.EntityFrameworkCore;

/// <summary>Holds the saves of a context to its projection's <see cref="ProjectionAttribute.TenantColumn"/>.</summary>
internal sealed class TenantEntities(DbContext context, string column)
{
    /// <summary>The event that is being applied.</summary>
    public RecordedEvent? Event { get; set; }

    /// <returns>Null if the projection names no column.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no entity has the column.</exception>
    public static TenantEntities? Watch(DbContext context, Type projection)
    {
        if (projection.GetCustomAttribute<ProjectionAttribute>()?.TenantColumn is not { } column)
            return null;
        if (!context.Model.GetEntityTypes().Any(entity => entity.FindProperty(column)?.ClrType == typeof(string)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The TenantColumn of {projection.Name} is '{column}', but no entity of {context.GetType().Name} has a string property " +
                "of that name. Add it to the entities that the projection writes, and to their keys.");
        var watch = new TenantEntities(context, column);
        context.SavingChanges += (_, _) => watch.Check();
        return watch;
    }

    /// <summary>An event of no tenant may change any entity.</summary>
    private void Check()
    {
        if (Event?.Stream.Tenant is not { } tenant || tenant != Event.Metadata.Tenant)
            return;
        foreach (var entry in context.ChangeTracker.Entries())
        {
            if (entry.State != EntityState.Unchanged && !BelongsTo(entry, tenant))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"An event of tenant '{tenant}' changes a {entry.Metadata.DisplayName()} whose {column} is not that tenant. Set it " +
                    "to projected.Recorded.Metadata.Tenant, and make it part of the entity's key.");
        }
    }

    /// <summary>A dependent entity without the column belongs to the tenant of its principal.</summary>
    private bool BelongsTo(EntityEntry entry, string tenant) => entry.Metadata.FindProperty(column) is null
        ? entry.Metadata.GetForeignKeys().Any()
        : entry.Property(column) is var value && tenant.Equals(value.CurrentValue)
            && (entry.State == EntityState.Added || tenant.Equals(value.OriginalValue));
}
