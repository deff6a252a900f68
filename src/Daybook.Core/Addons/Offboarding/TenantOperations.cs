namespace Daybook.Core.Operations;

/// <summary>What operators ask about tenants.</summary>
internal static class TenantOperations
{
    /// <summary>The status of all tenants, or of one <c>tenant</c>.</summary>
    public static Query<IReadOnlyList<TenantStatus>> List { get; } = Query.OfAnyBook(
        "api/tenants?[tenant]", TenantStatusJson.Default.IReadOnlyListTenantStatus,
        (book, arguments, cancellationToken) => book.TenantsAsync(arguments.Text("tenant"), cancellationToken).AsTask());
}
