using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The stream index is sorted by category and then by tenant, so a tenant has one range of names in each category.</summary>
internal static class TenantRange
{
    /// <summary>The last character in the order of the index.</summary>
    private const string Last = "\U0010FFFF";

    /// <summary>The name after which the next page of a listing begins, if only one tenant's streams are wanted.</summary>
    /// <param name="scope">The tenant.</param>
    /// <param name="name">The last name of a page.</param>
    public static string After(TenantScope scope, string name)
    {
        var category = name[..(name.IndexOf('/', StringComparison.Ordinal) + 1)];
        var (start, end) = (category + scope.Prefix, category + Last);
        return category.Length == 0 || name.StartsWith(start, StringComparison.Ordinal) ? name
            : HeadKeys.Compare(name, start) < 0 ? start
            : HeadKeys.Compare(name, end) < 0 ? end
            : name;
    }
}
