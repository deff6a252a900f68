using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Ledgers;

namespace Daybook.Tiering.Promotion;

/// <summary>What an interrupted promotion or re-partitioning has left in its target.</summary>
internal static class UnfinishedBook
{
    private static readonly string[] s_prefixes =
        [JournalIdentity.Prefix, ChainPages.Prefix, FormerPositions.Key, SubscriptionRecords.Prefix, "book", .. CarriedRecords.Prefixes];

    /// <summary>Removes everything but the mark that stands in for the book's id.</summary>
    public static async ValueTask ClearAsync(ILedgerStore ledgers, ICoordinator coordinator, Guid book, CancellationToken cancellationToken)
    {
        foreach (var ledger in await FoundLedger.AllAsync(ledgers, cancellationToken).ConfigureAwait(false))
        {
            if (ledger.Origin?.Book == book)
                await ledgers.DeleteAsync(ledger.Id, cancellationToken).ConfigureAwait(false);
        }
        List<string> keys = [BookKeys.Plugins];
        foreach (var prefix in s_prefixes)
            keys.AddRange(await coordinator.ListAsync(prefix, cancellationToken).ConfigureAwait(false));
        foreach (var key in keys.Where(key => key != BookIdentity.Key))
        {
            if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
                await coordinator.DeleteAsync(key, record.Version, cancellationToken).ConfigureAwait(false);
        }
    }
}
