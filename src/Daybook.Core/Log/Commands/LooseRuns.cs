using System.Collections.Concurrent;

namespace Daybook.Core.Log;

/// <summary>
/// Keeps <see cref="JournalManifest.Loose"/>: the ledgers of runs that are being written or deleted. The ledgers of a cluster are not
/// listed when a book opens, so the next owner would have no other way to find what a crash has left.
/// </summary>
/// <param name="write">Changes the manifest.</param>
internal sealed class LooseRuns(Func<Func<JournalManifest, JournalManifest>, ValueTask> write)
{
    private readonly ConcurrentDictionary<LedgerId, bool> _deleted = [];

    /// <summary>Notes a new ledger, before anything is written to it.</summary>
    public ValueTask CreatedAsync(LedgerId ledger) => write(manifest => Track(manifest, [ledger]));

    /// <summary>The next change of the index drops it from the manifest.</summary>
    public void Deleted(LedgerId ledger) => _deleted[ledger] = true;

    /// <summary>Adds ledgers to the loose ones, and drops those that are in the index or were deleted.</summary>
    public JournalManifest Track(JournalManifest manifest, IEnumerable<LedgerId> ledgers)
    {
        LedgerId[] loose = [.. (manifest.Loose ?? []).Union(ledgers).Except(manifest.Runs).Where(each => !_deleted.TryRemove(each, out _))];
        return manifest with { Loose = loose.Length == 0 ? null : loose };
    }
}
