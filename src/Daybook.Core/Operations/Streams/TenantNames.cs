using Daybook.Core.Model;

namespace Daybook.Core.Operations;

/// <summary>The names of tenants, for a front end that limits requests to one.</summary>
internal static class TenantNames
{
    /// <inheritdoc cref="TenantScope.Named" path="/exception"/>
    public static string Checked(string name) => TenantScope.Named(name).Tenant!;

    /// <summary>The tenant in a stored name; null for none.</summary>
    public static string? In(StreamId stream) => TenantScope.Of(stream).Tenant;
}
