using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Checks that the ledgers of an image fit its journals. Earlier releases reused a ledger from the backup of a copy of the book if
/// it had the same id and length, and the checksums of such a backup all match.</summary>
/// <param name="ledgers">The ledgers of the image.</param>
internal sealed class ImageCheck(ILedgerStore ledgers)
{
    /// <param name="image">The image.</param>
    /// <param name="spanOf">The offsets that a link spans; null if that is not known.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>The ledgers that do not fit.</returns>
    public async ValueTask<IReadOnlyList<LedgerId>> RunAsync(
        BookImage image, Func<LedgerId, ValueTask<(JournalOffset First, JournalOffset Next)?>> spanOf, CancellationToken cancellationToken)
    {
        var found = new List<LedgerId>();
        foreach (var (partition, journal) in image.Manifests())
        {
            foreach (var ledger in journal.Named)
            {
                if (await FoundLedger.FindAsync(ledgers, ledger, cancellationToken).ConfigureAwait(false) is { Origin: { } origin }
                    && (origin.Partition != partition.Value || !HasRole(journal, ledger, origin.Purpose)))
                    found.Add(ledger);
            }
            var ends = journal.Ledgers.Skip(1).Select(link => link.First).Append(new JournalOffset(image.Ends[partition.Value]));
            foreach (var (link, end) in journal.Ledgers.Zip(ends))
            {
                if (await spanOf(link.Stored).ConfigureAwait(false) is { } span && span != (link.First, end))
                    found.Add(link.Stored);
            }
        }
        return [.. found.Distinct()];
    }

    private static bool HasRole(JournalManifest journal, LedgerId ledger, LedgerPurpose purpose) =>
        purpose is LedgerPurpose.Journal or LedgerPurpose.Rewritten or LedgerPurpose.Plugin
            ? !journal.SideLedgers.Any(side => side.Ledger == ledger)
            : journal.SideLedgers.Contains(new SideLedger(ledger, purpose));
}
