using System.ComponentModel.DataAnnotations;
using System.Reflection;
using Daybook.Projections;

namespace Daybook.Postgres.Tables;

/// <summary>Holds a table projection to its <see cref="ProjectionAttribute.TenantColumn"/>.</summary>
internal sealed class TenantKey(PropertyInfo property)
{
    /// <returns>Null if the projection names no column.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the column cannot keep rows apart.</exception>
    internal static TenantKey? Of(Type projection, Type row)
    {
        if (projection.GetCustomAttribute<ProjectionAttribute>()?.TenantColumn is not { } name)
            return null;
        return row.GetProperty(name) is { } found && found.PropertyType == typeof(string)
            && Attribute.IsDefined(found, typeof(KeyAttribute))
            ? new(found)
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"The TenantColumn of {projection.Name} must be part of the key, or equal keys of two tenants would share a row. Add " +
                $"'[property: Key] string {name}' to {row.Name}.");
    }

    /// <summary>An event of no tenant may change any row.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the row is not the tenant's.</exception>
    internal void Check(object row, RecordedEvent by)
    {
        if (by.Stream.Tenant is { } tenant && tenant == by.Metadata.Tenant && property.GetValue(row) is var value && !tenant.Equals(value))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"An event of tenant '{tenant}' changes a row whose {property.Name} is '{value}'. Set it to " +
                "projected.Recorded.Metadata.Tenant.");
    }
}
