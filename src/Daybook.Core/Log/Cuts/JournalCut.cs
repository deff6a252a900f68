using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Where a ledger ends of which only a part is taken.</summary>
/// <param name="Entries">How many entries it keeps whole.</param>
/// <param name="Rest">What is kept of the one after them; empty for nothing.</param>
internal readonly record struct LedgerEnd(long Entries, ReadOnlyMemory<byte> Rest);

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
        var (manifest, last) = (journal.Manifest, new LedgerEnd(0, default));
        var kept = manifest.Ledgers.TakeWhile(link => link.First < end).ToList();
        if (kept.Count == 0)
            return (manifest with { Ledgers = [manifest.Ledgers[0]] }, last);
        var from = new JournalOffset(Math.Max(kept[^1].First.Value, end.Value - 1));
        await foreach (var entry in journal.ReadAsync(from, end, cancellationToken).ConfigureAwait(false))
            last = entry.Frame.Next <= end ? new LedgerEnd(entry.Entry + 1L, default) : new LedgerEnd(entry.Entry, Head(entry, end));
        return (manifest with { Ledgers = kept }, last);
    }

    /// <summary>Ends a journal at an offset in its past, and drops a recovery point that shows later records.</summary>
    /// <returns>Null if an owner could not start from what is left, because events were deleted later.</returns>
    public static async ValueTask<(JournalManifest Manifest, LedgerEnd Last)?> TryRewindAsync(JournalReader journal, JournalOffset end,
        CancellationToken cancellationToken)
    {
        if (end < journal.Manifest.States || !await ExpiredStates.AreKeptAsync(journal, end, cancellationToken).ConfigureAwait(false))
            return null;
        var (manifest, last) = await EndAsync(journal, end, cancellationToken).ConfigureAwait(false);
        if (manifest.RecoveryPoint is { } point && point.Offset <= end
            && await HoldsAsync(manifest, last, journal, point.Ledger, cancellationToken).ConfigureAwait(false))
            return (manifest, last);
        return manifest.Start.Value == 0 ? (manifest with { RecoveryPoint = null }, last) : null;
    }

    /// <summary>Whether a recovery point shows nothing but what a journal keeps; otherwise it would bring back what was cut off.</summary>
    private static async ValueTask<bool> HoldsAsync(JournalManifest kept, LedgerEnd last, JournalReader journal, LedgerId point,
        CancellationToken cancellationToken)
    {
        var order = kept.Ledgers.Select((link, at) => (link.Id, at)).ToDictionary();
        var reader = await journal.OpenAsync(point, cancellationToken).ConfigureAwait(false);
        await foreach (var entry in reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed, cancellationToken).ConfigureAwait(false))
        {
            if (!Holds(entry.Data.Span))
                return false;
        }
        return true;

        bool Holds(ReadOnlySpan<byte> entry)
        {
            for (var record = new RecordCursor(entry); record.MoveNext();)
            {
                foreach (var place in PlacesOf(record))
                {
                    // Those in ledgers that were truncated are before the journal.
                    if (!place.IsNone && (order.TryGetValue(place.Ledger, out var at) ? at == order.Count - 1 && IsAfter(place)
                        : place.Ledger.Value > kept.Ledgers[^1].Id.Value))
                        return false;
                }
            }
            return true;
        }

        bool IsAfter(Location place) => place.Entry > last.Entries || (place.Entry == last.Entries && place.Byte >= last.Rest.Length);
    }

    /// <summary>The first records of an entry, as an entry.</summary>
    private static byte[] Head(JournalEntry entry, JournalOffset end)
    {
        var count = (int)(end.Value - entry.Frame.First.Value);
        var head = entry.Data.Span[..entry.Places()[count]].ToArray();
        (entry.Frame with { Count = count }).Seal(head, head[1]);
        return head;
    }

    private static List<Location> PlacesOf(RecordCursor record)
    {
        var places = new List<Location>();
        switch (record.Kind)
        {
            case RecordKind.RecoveryCommands:
                foreach (var (_, at) in RecoveryCommandsRecord.Read(record.Body))
                    places.Add(at);
                break;
            case RecordKind.RecoveryPrepared:
                places.Add(RecoveryPreparedRecord.Read(record.Body).At);
                break;
            case RecordKind.RecoveryStreams:
                for (var streams = RecoveryStreamsRecord.Read(record.Body); streams.MoveNext();)
                    places.AddRange([streams.Places.Last, streams.Places.Snapshot]);
                break;
        }
        return places;
    }
}
