namespace Daybook.Cli.Importing;

/// <summary>Puts Marten's tenants into the scopes of a book. Marten's default tenant belongs to none.</summary>
/// <param name="listed">Tenants of Marten, and their names in the book. Others keep their names.</param>
internal sealed class TenantNames(IReadOnlyDictionary<string, string?> listed)
{
    /// <summary>The tenants that need another name, without one.</summary>
    /// <returns>Null if there are none.</returns>
    public static Dictionary<string, string?>? Propose(IEnumerable<string> tenants) =>
        tenants.Where(IsInvalid).ToDictionary(tenant => tenant, string? (_) => null) is { Count: > 0 } invalid ? invalid : null;

    public string NameOf(string tenant) => listed.GetValueOrDefault(tenant) ?? tenant;

    /// <param name="tenants">The tenants that get scopes, each once.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a name is invalid, or two tenants share it.</exception>
    public void Check(IReadOnlyList<string> tenants)
    {
        if (tenants.Where(tenant => IsInvalid(NameOf(tenant))).ToList() is { Count: > 0 } invalid)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"These tenants have no valid name in the book: {ImportWarnings.Some(invalid)}. A name has 1 to " +
                $"{StreamIdExtensions.MaxTenantLength} ASCII letters, digits, '-', '_' or '.'. Give each one in the mapping file, as in " +
                $"\"tenants\": {{ \"{invalid[0]}\": \"new-name\" }}, and pass that name to ForTenant.");
        if (tenants.GroupBy(NameOf).FirstOrDefault(same => same.Count() > 1) is { } merged)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The tenants {ImportWarnings.Some([.. merged])} would all be called '{merged.Key}', and see each other's data. " +
                "Give them different names under \"tenants\" in the mapping file.");
    }

    private static bool IsInvalid(string name) => !StreamIdExtensions.IsTenantName(name);
}
