using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Finds the tenants that have data in a running book, by asking the owners of its partitions.</summary>
internal sealed class TenantFinder(OffboardingBook book)
{
    public async Task<IEnumerable<string>> ListAsync(CancellationToken cancellationToken)
    {
        var inJournals = await Task.WhenAll(book.Book.All.Select(each => NamesAsync(each, cancellationToken))).ConfigureAwait(false);
        return inJournals.SelectMany(names => names)
            .Concat(await book.Storage.Value!.ListSubscribedTenantsAsync(cancellationToken).ConfigureAwait(false));
    }

    public async Task<bool> HasAsync(TenantScope scope, TenantSearch search, CancellationToken cancellationToken)
    {
        if (search == TenantSearch.AllRecords && await TenantKeys.ExistAsync(book.Book, scope, cancellationToken).ConfigureAwait(false))
            return true;
        var found = await Task.WhenAll(book.Book.All.Select(InAsync)).ConfigureAwait(false);
        return Array.Exists(found, has => has) || (search == TenantSearch.Streams
            && await book.Storage.Value!.HasSubscriptionsAsync(scope, cancellationToken).ConfigureAwait(false));

        async Task<bool> InAsync(PartitionId partition) => await book.Book.Partitions
            .QueryAsync(new TenantSearchQuery(partition, search, scope.Tenant!), cancellationToken).ConfigureAwait(false);
    }

    private async Task<IReadOnlyCollection<string>> NamesAsync(PartitionId partition, CancellationToken cancellationToken) =>
        await book.Book.Partitions.QueryAsync(new TenantNamesQuery(partition), cancellationToken).ConfigureAwait(false);
}
