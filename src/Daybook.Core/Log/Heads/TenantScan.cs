using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>
/// Finds the tenants among the names of a partition's streams. The stream index is sorted by category and then by tenant, so after each
/// page the scan jumps over the rest of a tenant, or of a category's other streams.
/// </summary>
internal static class TenantScan
{
    /// <summary>The last character in the order of the index.</summary>
    private const string Last = "\U0010FFFF";

    public static string? TenantOf(NamedHead stream, ReservedKeys reserved) => reserved.ScopeOf(new StreamId(stream.Name)).Tenant;

    /// <summary>The name after which the next page begins.</summary>
    /// <param name="name">The last name of a page.</param>
    public static string After(string name)
    {
        var category = name[..(name.IndexOf('/', StringComparison.Ordinal) + 1)];
        var (scope, marked) = (TenantScope.Of(new StreamId(name)), category + TenantScope.Mark);
        var target = !scope.IsNone ? category + scope.Prefix + Last
            : category.Length == 0 || name.StartsWith(marked, StringComparison.Ordinal) ? name
            : HeadKeys.Compare(name, marked) < 0 ? marked
            : category + Last;
        return HeadKeys.Compare(target, name) > 0 ? target : name;
    }
}
