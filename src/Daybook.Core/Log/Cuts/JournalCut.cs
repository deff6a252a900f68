using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Where a ledger ends of which only a part is taken.</summary>
/// <param name="Entries">How many entries it keeps whole.</param>
/// <param name="Rest">What is kept of the one after them; empty for nothing.</param>
internal readonly record struct LedgerEnd(long Entries, ReadOnlyMemory<byte> Rest)
{
    /// <summary>The place of the first record that is cut off the <see cref="Rest"/>.</summary>
    public int RestEnd { get; init; }
}

/// <summary>A journal that is cut short.</summary>
internal static class JournalCut
{
    /// <summary>Ends a journal at an offset.</summary>
    /// <param name="journal">Reads all of it.</param>
    /// <param name="end">The offset after the last record to keep.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>Its manifest, and where its last ledger ends.</returns>
    public static async ValueTask<(JournalManifest Manifest, LedgerEnd Last)> EndAsync(JournalReader journal, JournalOffset end,
        CancellationToken cancellationToken)
    {
        var (manifest, last) = (journal.Manifest with { Commands = journal.Manifest.Commands?.Before(end) }, new LedgerEnd(0, default));
        manifest = manifest with { Summaries = SummaryLedger.Before(manifest.Summaries, end) };
        var kept = manifest.Ledgers.TakeWhile(link => link.First < end).ToList();
        if (kept.Count == 0)
            return (manifest with { Ledgers = [manifest.Ledgers[0]] }, last);
        var from = new JournalOffset(Math.Max(kept[^1].First.Value, end.Value - 1));
        await foreach (var entry in journal.ReadAsync(from, end, cancellationToken).ConfigureAwait(false))
            last = entry.Frame.Next <= end ? new LedgerEnd(entry.Entry + 1L, default) : Head(entry, end);
        return (manifest with { Ledgers = kept }, last);
    }

    /// <summary>Ends a journal at an offset in its past, and drops a recovery point that shows later records.</summary>
    /// <returns>Null if an owner could not start from what is left, because events were deleted later.</returns>
    public static async ValueTask<(JournalManifest Manifest, LedgerEnd Last)?> TryRewindAsync(JournalReader journal, JournalOffset end,
        CancellationToken cancellationToken)
    {
        if (end < journal.Manifest.States
            || !await ExpiredStates.WithinHeap().AreKeptAsync(journal, end, cancellationToken).ConfigureAwait(false))
            return null;
        var (manifest, last) = await EndAsync(journal, end, cancellationToken).ConfigureAwait(false);
        manifest = manifest with { Heads = manifest.Heads?.Before(end) };
        if (manifest.RecoveryPoint is { } point && point.Offset <= end && !(point.Heads > manifest.HeadsEnd)
            && await HoldsAsync(manifest, last, journal, end, cancellationToken).ConfigureAwait(false))
            return (manifest, last);
        return manifest.Start.Value == 0 ? (manifest with { RecoveryPoint = null }, last) : null;
    }

    /// <summary>Whether a recovery point shows nothing but what a journal keeps; otherwise it would bring back what was cut off.</summary>
    private static async ValueTask<bool> HoldsAsync(JournalManifest kept, LedgerEnd last, JournalReader journal, JournalOffset end,
        CancellationToken cancellationToken)
    {
        var (state, point) = (PartitionState.ToFill(int.MaxValue), kept.RecoveryPoint!);
        try
        {
            await new RecoveryPointRestore(state) { SkipsStreams = kept.HeadsEnd.Value > 0 }
                .ReadAsync(journal, point.Ledger, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Corrupted && kept.Start == default)
        {
            return false; // an owner would ignore it too, and replay all records
        }
        var (ledgers, newest) = (kept.Ledgers.Select(link => link.Id).ToHashSet(), kept.Ledgers[^1].Id);
        return state.Commands.InOrder().All(command => IsKept(command.Value))
            && state.Prepared.Values.All(prepared => IsKept(prepared.At))
            && state.Streams.All.All(head => IsKept(head.Last) && IsKept(head.Snapshot))
            && await HasDecisionsOfAsync(state, journal, point.Offset, end, cancellationToken).ConfigureAwait(false);

        // A ledger that is older than the chain was truncated, so it comes before the cut.
        bool IsKept(Location at) => at.IsNone || (at.Ledger == newest
            ? at.Entry < last.Entries || (at.Entry == last.Entries && at.Byte < last.RestEnd)
            : ledgers.Contains(at.Ledger) || at.Ledger.Value < newest.Value);
    }

    /// <summary>
    /// A recovery point takes its decisions some time after its offset, and they have no location. So it may show one that was cut off, or
    /// lack one whose end was. Either would commit a transaction in some of its partitions only.
    /// </summary>
    private static async ValueTask<bool> HasDecisionsOfAsync(PartitionState point, JournalReader journal, JournalOffset from,
        JournalOffset end, CancellationToken cancellationToken)
    {
        var later = new HashSet<TransactionId>(); // than the point's offset
        await foreach (var (offset, _, (id, step)) in CutRecord.ReadAsync(journal, from, new(long.MaxValue), cancellationToken)
            .ConfigureAwait(false))
        {
            if (step == TransactionStep.Decided && later.Add(id) && offset >= end && point.Decided.ContainsKey(id))
                return false;
            if (step == TransactionStep.Ended && !later.Remove(id) && offset >= end && !point.Decided.ContainsKey(id))
                return false;
        }
        return true;
    }

    /// <summary>Ends a ledger with the first records of an entry.</summary>
    private static LedgerEnd Head(JournalEntry entry, JournalOffset end)
    {
        var count = (int)(end.Value - entry.Frame.First.Value);
        var last = entry.RecordAt(entry.Places()[count - 1]);
        byte[] head = [.. entry.Data.Span[..last.End], .. entry.Data.Span[^EntryNumbers.LengthIn(entry.Data.Span)..]];
        (entry.Frame with { Count = count }).Seal(head, EntryFormat.Of(head));
        return new LedgerEnd(entry.Entry, head) { RestEnd = last.NextStart };
    }
}
