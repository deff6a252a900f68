using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Finds the level of a repaired book in its entries, because its records may be lost or older than its finalization.</summary>
internal static class LevelRepair
{
    /// <summary>The level that the last entry of a chain was written at; null for 0.2.0, and for a chain without entries.</summary>
    public static async ValueTask<Version?> FindAsync(ILedgerStore ledgers, List<JournalLedger> chain, CancellationToken cancellationToken)
    {
        if (chain is not [.., var last])
            return null;
        var ledger = await ledgers.OpenAsync(last.Stored, cancellationToken).ConfigureAwait(false);
        var entry = await ledger.ReadAsync(ledger.LastAddConfirmed, cancellationToken).ConfigureAwait(false);
        return EntryFormat.Of(entry.Data.Span).Number == EntryFormat.Last ? BookLevels.V03 : null;
    }

    /// <summary>Raises the book to the highest level of its manifests.</summary>
    public static async ValueTask RecordAsync(ILedgerStore ledgers, ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var manifests = await LedgerAudit.ReadManifestsAsync(coordinator, cancellationToken).ConfigureAwait(false);
        if (manifests.Values.Max(manifest => manifest.Level) is not { } level)
            return;
        var record = await coordinator.ReadAsync(BookKeys.Naming, cancellationToken).ConfigureAwait(false);
        var (naming, stored) = await NamingRecord.FindAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false);
        if (record is null || stored.Level < level)
            await coordinator.PutAsync(BookKeys.Naming, NamingRecord.ToBytes(naming, new(level)), record?.Version, cancellationToken)
                .ConfigureAwait(false);
    }
}
