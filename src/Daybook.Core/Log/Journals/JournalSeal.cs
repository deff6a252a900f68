using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Ends the writing of a journal for a <see cref="BookSuccession"/>, whichever process owns it.</summary>
internal static class JournalSeal
{
    /// <summary>
    /// Fences the owner: raises the epoch, so that no ledger can be added, and recovers the last one, so that nothing can be appended
    /// (invariants J2, F1). The next owner finds the journal sealed, and does not begin before it is settled which book continues.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the lease of the succession is not valid (F5).</exception>
    public static async ValueTask ApplyAsync(
        ILedgerStore ledgers, ICoordinator coordinator, PartitionId partition, BookSuccession succession,
        CancellationToken cancellationToken)
    {
        var key = BookKeys.Manifest(partition);
        while (true)
        {
            var record = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            var manifest = record is null ? new JournalManifest() : JournalManifest.Parse(key, record.Value.Span);
            succession.ThrowIfLeaseInvalid();
            try
            {
                manifest = manifest with { Epoch = manifest.Epoch.Next, IsSealed = true };
                await new ManifestRecord(coordinator, key).WriteAsync(manifest, record?.Version, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
            {
                continue;
            }
            if (manifest.Recent is [.., var last])
                await ledgers.RecoverAsync(last.Stored, cancellationToken).ConfigureAwait(false);
            return;
        }
    }
}
