using System.Reflection;
using Daybook.Projections;

namespace Daybook;

/// <summary>Daybook keeps the documents of tenants apart. A projection that writes its own tables must say whether it does.</summary>
internal static class TenantTables
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it names each projection that does not say.</exception>
    public static void Check(IEnumerable<Type> projections)
    {
        var undeclared = projections
            .Where(type => type.GetCustomAttribute<ProjectionAttribute>() is { TenantColumn: null, SharedByTenants: false })
            .Select(type => type.Name).ToList();
        if (undeclared.Count > 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"This application separates tenants, but the tables of {string.Join(", ", undeclared)} would mix them. Store " +
                "projected.Recorded.Metadata.Tenant in a column of the key, filter your queries by it, and name it in the attribute: " +
                "[Projection(..., TenantColumn = \"Tenant\")]. If the rows are meant to cover all tenants, write " +
                "[Projection(..., SharedByTenants = true)].");
    }
}
