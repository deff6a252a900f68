using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Finds what a truncated journal needs beside its chain, from the ledgers alone: its heads and a recovery point.</summary>
internal static class HeadRepair
{
    /// <summary>The runs that follow each other from the first flush on. A merged run wins over its parts, and a later owner's over that of
    /// an earlier one, which no manifest has named.</summary>
    /// <param name="ledgers">The store.</param>
    /// <param name="own">The ledgers of the partition.</param>
    /// <param name="end">The end of its journal.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public static async ValueTask<HeadIndex?> IndexAsync(
        ILedgerStore ledgers, List<FoundLedger> own, JournalOffset end, CancellationToken cancellationToken)
    {
        var found = new List<HeadIndex>();
        foreach (var ledger in own.Where(ledger => ledger is { IsEmpty: false, Origin.Purpose: LedgerPurpose.Heads })
            .OrderByDescending(ledger => ledger.Origin!.Epoch).ThenByDescending(ledger => ledger.Id.Value))
        {
            if (await HeadIndexer.ReadSummaryAsync(ledgers, ledger, cancellationToken).ConfigureAwait(false) is { } summary)
                found.Add(summary);
        }
        var runs = new List<HeadRun>();
        while (found.Where(summary => summary.Key == found[0].Key).Select(summary => summary.Runs[0])
            .Where(run => run.First == (runs is [.., var last] ? last.Last : 0) + 1).MaxBy(run => run.Last) is { } next)
            runs.Add(next);
        return runs.Count == 0 ? null : new HeadIndex(found[0].Key, runs).Before(end);
    }

    /// <summary>The newest complete recovery point from an offset on that the runs reach; null if there is none.</summary>
    public static async ValueTask<RecoveryPoint?> RecoveryPointAsync(
        ILedgerStore ledgers, List<FoundLedger> own, JournalOffset start, HeadIndex? heads, CancellationToken cancellationToken)
    {
        RecoveryPoint? newest = null;
        foreach (var ledger in own.Where(ledger => ledger is { IsEmpty: false, Origin.Purpose: LedgerPurpose.RecoveryPoint }))
        {
            var reader = await ledgers.OpenAsync(ledger.Id, cancellationToken).ConfigureAwait(false);
            var last = await reader.ReadAsync(ledger.Last, cancellationToken).ConfigureAwait(false);
            var offset = EntryFrame.Open(last.Data.Span, ledger.Id, last.Id).First;
            var restore = new RecoveryPointRestore(new PartitionState(1)) { SkipsStreams = true };
            restore.Apply(last.Data.Span);
            if (restore.IsComplete && offset >= start && !(restore.Heads > (heads?.End ?? default)) && !(offset <= newest?.Offset))
                newest = new RecoveryPoint(ledger.Id, offset) { Heads = restore.Heads };
        }
        return newest;
    }
}
