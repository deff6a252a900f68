using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Operations;

/// <summary>What operators ask about tenants.</summary>
internal static class TenantOperations
{
    /// <summary>The status of all tenants, or of one <c>tenant</c>.</summary>
    public static Query<IReadOnlyList<TenantStatus>> List { get; } = Query.OfAnyBook(
        "api/tenants?[tenant]", TenantStatusJson.Default.IReadOnlyListTenantStatus,
        (book, arguments, cancellationToken) => ListAsync(book, arguments.Text("tenant"), cancellationToken).AsTask());

    private static async ValueTask<IReadOnlyList<TenantStatus>> ListAsync(IBookSource book, string? tenant, CancellationToken token)
    {
        if (book is RunningBook running)
            return await running.Admin.OrderAsync(TenantOrder.Look, tenant, token).ConfigureAwait(false);
        var (records, stored) = (new TenantRecords(book.Stored!.Coordinator), new StoredTenants(book.Stored));
        return tenant is null ? await records.DescribeAllAsync(stored.ListAsync, token).ConfigureAwait(false)
            : [await records.DescribeAsync(tenant, stored.HasAsync, token).ConfigureAwait(false)];
    }
}

internal abstract partial class BookOperations
{
    /// <summary>Starts to <c>suspend</c>, <c>resume</c> or <c>delete</c> a tenant, as the verb says.</summary>
    public Task ChangeTenantAsync(string verb, string tenant, CancellationToken cancellationToken) =>
        ActAsync($"{verb}-tenant", new() { ["tenant"] = tenant }, cancellationToken);
}

internal sealed partial class HostedOperations
{
    /// <summary>Starts to suspend or delete a tenant, or resumes it. Its status shows the progress.</summary>
    /// <param name="user">Who does it.</param>
    /// <param name="verb"><c>suspend</c>, <c>resume</c> or <c>delete</c>.</param>
    /// <param name="tenant">The tenant's name.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task ChangeTenantAsync(string user, string verb, string tenant, CancellationToken cancellationToken)
    {
        await _book.Admin.GetTenantAsync(tenant ?? "", cancellationToken).ConfigureAwait(false); // a wrong name is not recorded
        await RecordAsync(new OperatorAction(user, $"{verb}-tenant") { Tenant = tenant }, cancellationToken).ConfigureAwait(false);
        await _book.Admin.OrderAsync(Enum.Parse<TenantOrder>(verb, ignoreCase: true), tenant, cancellationToken).ConfigureAwait(false);
    }
}
