using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Operations;

/// <summary>What operators ask about tenants.</summary>
internal static class TenantOperations
{
    /// <summary>The status of all tenants, or of one <c>tenant</c>.</summary>
    public static Query<IReadOnlyList<TenantStatus>> List { get; } = Query.OfAnyBook(
        "api/tenants?[tenant]", TenantStatusJson.Default.IReadOnlyListTenantStatus,
        (book, arguments, cancellationToken) => ListAsync(book, arguments.Text("tenant"), cancellationToken).AsTask());

    private static ValueTask<IReadOnlyList<TenantStatus>> ListAsync(IBookSource book, string? tenant, CancellationToken token) =>
        book is RunningBook running
            ? running.Admin.OrderAsync(TenantOrder.Look, tenant, token)
            : new TenantRecords(book.Stored!.Coordinator).DescribeAsync(tenant, all => NamesAsync(book.Stored, all, token), token);

    private static async Task<IEnumerable<string>> NamesAsync(StoredBook book, bool readsAll, CancellationToken cancellationToken)
    {
        var names = (await book.ListSubscribedTenantsAsync(cancellationToken).ConfigureAwait(false)).ToHashSet();
        await foreach (var partition in new StoredSource(book).ReplayAllAsync(cancellationToken).ConfigureAwait(false))
            names.UnionWith(await partition.TenantsAsync(cancellationToken).ToHashSetAsync(null, cancellationToken).ConfigureAwait(false));
        await foreach (var journal in book.ReadJournalsAsync(cancellationToken).Where(each => each.HasLedgers).ConfigureAwait(false))
        {
            var feed = await LedgerFeed.OpenAsync(journal.Partition, book.Ledgers, book.Coordinator, Scheduler.ThreadPool,
                TimeProvider.System, cancellationToken).ConfigureAwait(false);
            var end = (await feed.RangeAsync(cancellationToken).ConfigureAwait(false)).End;
            names.UnionWith(await new EventlessTenants().FindAsync(feed.Reader, end, readsAll, cancellationToken).ConfigureAwait(false));
        }
        return names;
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
