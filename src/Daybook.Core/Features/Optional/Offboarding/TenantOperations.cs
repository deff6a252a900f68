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
    /// <inheritdoc cref="HostedOperations.DeleteTenantAsync"/>
    /// <returns>The report as text.</returns>
    public Task<string?> DeleteTenantAsync(string tenant, bool force, CancellationToken cancellationToken) =>
        ActAsync("delete-tenant", new() { ["tenant"] = tenant, ["force"] = force }, cancellationToken);

    /// <summary>Starts to <c>suspend</c> or <c>resume</c> a tenant, as the verb says.</summary>
    public Task ChangeTenantAsync(string verb, string tenant, CancellationToken cancellationToken) =>
        ActAsync($"{verb}-tenant", new() { ["tenant"] = tenant }, cancellationToken);
}

internal sealed partial class HostedOperations
{
    /// <summary>Checks the deletion of a tenant, and starts it. A request that is refused is not recorded.</summary>
    /// <param name="user">Who does it.</param>
    /// <param name="tenant">The tenant's name.</param>
    /// <param name="force">See <see cref="RemovalOptions.Force"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<TenantDeletionReport> DeleteTenantAsync(string user, string tenant, bool force, CancellationToken cancellationToken)
    {
        var state = (await _book.Admin.GetTenantAsync(tenant ?? "", cancellationToken).ConfigureAwait(false)).State;
        var client = await _book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var findings = await new TenantDeletionCheck(_book.Admin, client, tenant!, force).RunAsync(state, cancellationToken)
            .ConfigureAwait(false);
        await RecordAsync(new OperatorAction(user, "delete-tenant") { Tenant = tenant }, cancellationToken).ConfigureAwait(false);
        await _book.Admin.OrderAsync(force ? TenantOrder.ForceDelete : TenantOrder.Delete, tenant, cancellationToken).ConfigureAwait(false);
        return TenantDeletionReport.Of(findings);
    }

    /// <summary>Starts to suspend a tenant, or resumes it. Its status shows the progress.</summary>
    /// <param name="user">Who does it.</param>
    /// <param name="verb"><c>suspend</c> or <c>resume</c>.</param>
    /// <param name="tenant">The tenant's name.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task ChangeTenantAsync(string user, string verb, string tenant, CancellationToken cancellationToken)
    {
        await _book.Admin.GetTenantAsync(tenant ?? "", cancellationToken).ConfigureAwait(false); // a wrong name is not recorded
        await RecordAsync(new OperatorAction(user, $"{verb}-tenant") { Tenant = tenant }, cancellationToken).ConfigureAwait(false);
        await _book.Admin.OrderAsync(Enum.Parse<TenantOrder>(verb, ignoreCase: true), tenant, cancellationToken).ConfigureAwait(false);
    }
}
