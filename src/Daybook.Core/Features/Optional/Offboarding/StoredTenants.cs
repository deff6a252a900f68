using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Operations;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Finds the tenants that have data in a stored book, without taking it over.</summary>
internal sealed class StoredTenants(StoredBook book)
{
    public async Task<IEnumerable<string>> ListAsync(CancellationToken cancellationToken)
    {
        var names = await EventlessAsync(readsAll: false, cancellationToken).ConfigureAwait(false);
        names.UnionWith(await book.ListSubscribedTenantsAsync(cancellationToken).ConfigureAwait(false));
        await foreach (var partition in new StoredSource(book).ReplayAllAsync(cancellationToken).ConfigureAwait(false))
            names.UnionWith(await partition.TenantsAsync(cancellationToken).ToHashSetAsync(null, cancellationToken).ConfigureAwait(false));
        return names;
    }

    public async Task<bool> HasAsync(TenantScope scope, TenantSearch search, CancellationToken cancellationToken) =>
        search != TenantSearch.Streams
            ? (await EventlessAsync(search == TenantSearch.AllRecords, cancellationToken).ConfigureAwait(false)).Contains(scope.Tenant!)
            : await book.HasSubscriptionsAsync(scope, cancellationToken).ConfigureAwait(false)
                || await new StoredSource(book).ReplayAllAsync(cancellationToken)
                    .SelectMany(partition => partition.StreamsAsync(scope, "", cancellationToken)).AnyAsync(cancellationToken)
                    .ConfigureAwait(false);

    private async Task<HashSet<string>> EventlessAsync(bool readsAll, CancellationToken cancellationToken)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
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
