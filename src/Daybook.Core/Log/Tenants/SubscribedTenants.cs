using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>Finds the tenants that have named subscriptions.</summary>
internal static class SubscribedTenants
{
    public static async Task<bool> HasSubscriptionsAsync(this StoredBook book, TenantScope scope, CancellationToken cancellationToken)
    {
        var prefix = scope.SubscriptionPrefix;
        return (await book.ListSubscriptionsAsync(cancellationToken).ConfigureAwait(false))
            .Any(name => name.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>The stored name of a subscription has only a hash of its tenant, which confirms the name in its filter.</summary>
    public static async Task<List<string>> ListSubscribedTenantsAsync(this StoredBook book, CancellationToken cancellationToken)
    {
        var found = new List<TenantScope>();
        var seen = new HashSet<string>(StringComparer.Ordinal);
        var length = TenantScope.Named("any").SubscriptionPrefix.Length;
        foreach (var name in await book.ListSubscriptionsAsync(cancellationToken).ConfigureAwait(false))
        {
            if (name.Length <= length || !seen.Add(name[..length])
                || await book.ReadSubscriptionAsync(name, cancellationToken).ConfigureAwait(false) is not { } record)
                continue;
            var filter = StoredFilter.Parse(SubscriptionState.Parse(record).Filter);
            found.AddRange((filter?.Tenant ?? filter?.StreamPrefix ?? "").Split(':', '/').Where(word => TenantScope.IsName(word))
                .Select(TenantScope.Named).Where(scope => name.StartsWith(scope.SubscriptionPrefix, StringComparison.Ordinal)));
        }
        return found.ConvertAll(scope => scope.Tenant!);
    }
}
