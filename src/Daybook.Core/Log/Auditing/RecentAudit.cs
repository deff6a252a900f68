using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// Spares a book with a long chain the <see cref="LedgerAudit"/>, which opens every ledger and reads every page. The ledgers in pages were
/// audited while they were recent. So if the store has the recent ones, and the rest matches the pages in number and in the sum of the ids,
/// nothing was removed, put back or left behind.
/// </summary>
internal static class RecentAudit
{
    /// <returns>False for a book without pages, and whenever the full audit may find something.</returns>
    public static async ValueTask<bool> PassesAsync(ILedgerStore ledgers, ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var manifests = new Dictionary<string, JournalManifest>(StringComparer.Ordinal);
        foreach (var key in await coordinator.ListAsync(BookKeys.Journals, cancellationToken).ConfigureAwait(false))
        {
            if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
                manifests[key] = JournalManifest.Parse(key, record.Value.Span);
        }
        var parts = manifests.Values.SelectMany(manifest => manifest.Earlier ?? []).ToList();
        if (parts.Count == 0)
            return false;
        var rest = await ledgers.ListAsync(cancellationToken).ToHashSetAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        foreach (var (key, manifest) in manifests)
        {
            if (!manifest.Recent.All(link => rest.Contains(link.Stored))
                || !await EndsInOwnLedgerAsync(ledgers, key, manifest, cancellationToken).ConfigureAwait(false))
                return false;
            rest.ExceptWith((manifest with { Earlier = null }).Named);
        }
        return rest.Count == parts.Sum(part => part.Count)
            && ChainPage.SumOf(rest.Select(ledger => ledger.Value)) == ChainPage.SumOf(parts.Select(part => part.Sum));
    }

    private static async ValueTask<bool> EndsInOwnLedgerAsync(
        ILedgerStore ledgers, string key, JournalManifest manifest, CancellationToken cancellationToken) =>
        manifest.Recent is not [.., var last]
        || (await FoundLedger.FindAsync(ledgers, last.Stored, cancellationToken).ConfigureAwait(false) is { Origin: { } origin }
            && $"{BookKeys.Journals}/{origin.Partition}" == key && origin.Epoch <= manifest.Epoch);
}
