using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// The side ledgers of a book that its manifests do not name. Earlier releases left them after a crash, without a note in the manifest.
/// It lists the whole store, so nothing may wait for it. It changes nothing, and the book may be running.
/// </summary>
/// <remarks>
/// A manifest gets only ledgers of its own epoch. So a ledger of an earlier epoch that a manifest does not name will never be named, even
/// if that manifest is old by now.
/// </remarks>
/// <param name="Leaked">Those of earlier owners that are not <see cref="JournalManifest.Loose"/>. They can be deleted.</param>
/// <param name="Pending">The others. An owner is writing or deleting them, or the next one deletes them.</param>
/// <param name="Doubtful">Partitions whose chain does not match the store. They have changed meanwhile, or their manifest is an old copy
/// and a ledger that it does not name may be needed. None of their ledgers is reported.</param>
internal sealed record LeakSurvey(IReadOnlyList<FoundLedger> Leaked, IReadOnlyList<FoundLedger> Pending, IReadOnlySet<int> Doubtful)
{
    private const int ListedAtOnce = 256;

    /// <param name="ledgers">The store.</param>
    /// <param name="coordinator">Has the manifests.</param>
    /// <param name="book">The id of the book. Ledgers of other books, and of the original of a copy, are ignored.</param>
    /// <param name="pace">Leaves time to others.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async ValueTask<LeakSurvey> RunAsync(
        ILedgerStore ledgers, ICoordinator coordinator, Guid book, Func<CancellationToken, ValueTask> pace,
        CancellationToken cancellationToken)
    {
        var manifests = (await LedgerAudit.ReadManifestsAsync(coordinator, cancellationToken).ConfigureAwait(false))
            .ToDictionary(each => BookKeys.PartitionOf(each.Key).Value, each => each.Value);
        var present = await ListAsync(ledgers, pace, cancellationToken).ConfigureAwait(false);
        var unnamed = new List<FoundLedger>();
        foreach (var id in present.Except(manifests.Values.SelectMany(manifest => manifest.Named)).OrderBy(id => id.Value))
        {
            if (await FoundLedger.FindAsync(ledgers, id, cancellationToken).ConfigureAwait(false) is { Origin: { } origin } found
                && origin.Book == book && manifests.ContainsKey(origin.Partition))
                unnamed.Add(found);
        }
        present.UnionWith(await new OffloadedLedgers(coordinator).ListAsync(cancellationToken).ConfigureAwait(false));
        return Classify(manifests, present, unnamed);
    }

    private static async ValueTask<HashSet<LedgerId>> ListAsync(
        ILedgerStore ledgers, Func<CancellationToken, ValueTask> pace, CancellationToken cancellationToken)
    {
        var listed = new HashSet<LedgerId>();
        await foreach (var id in ledgers.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (listed.Add(id) && listed.Count % ListedAtOnce == 0)
                await pace(cancellationToken).ConfigureAwait(false);
        }
        return listed;
    }

    private static LeakSurvey Classify(Dictionary<int, JournalManifest> manifests, HashSet<LedgerId> present, List<FoundLedger> unnamed)
    {
        HashSet<int> doubtful =
        [
            .. manifests.Where(each => !each.Value.Ledgers.All(link => present.Contains(link.Stored))).Select(each => each.Key),
            .. unnamed.Where(each => each is { IsEmpty: false, Origin.Purpose: LedgerPurpose.Journal })
                .Select(each => each.Origin!.Partition),
        ];
        var byLeak = unnamed.Where(each => each.Origin!.Purpose != LedgerPurpose.Journal && !doubtful.Contains(each.Origin.Partition))
            .ToLookup(each => IsLeaked(each, manifests[each.Origin!.Partition]));
        return new LeakSurvey([.. byLeak[true]], [.. byLeak[false]], doubtful);
    }

    private static bool IsLeaked(FoundLedger ledger, JournalManifest manifest) =>
        ledger.Origin!.Epoch < manifest.Epoch && manifest.Loose?.Contains(ledger.Id) != true;
}
