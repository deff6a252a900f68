using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>Adapts the dead letters among the records that a copy of a book carries. Other records pass unchanged.</summary>
internal static class LetterCopies
{
    /// <summary>The records for a restored book: no letters of events beyond its end, and no marks of replays that it may lack.</summary>
    /// <param name="records">Those of the backup.</param>
    /// <param name="ends">The offset after the last record of each restored partition.</param>
    /// <param name="time">The time that the book is restored to; null for none.</param>
    /// <param name="dropped">When the first command was decided that the restore cuts off; null if it cuts off none.</param>
    /// <param name="hasMoved">Whether the book is known to have all records that a re-partitioning placed.</param>
    public static IEnumerable<CoordinationRecord> Restore(IEnumerable<CoordinationRecord> records, IReadOnlyList<long> ends,
        DateTimeOffset? time, DateTimeOffset? dropped, bool hasMoved = false)
    {
        var all = records.ToList();
        var byKey = all.ToDictionary(record => record.Key, StringComparer.Ordinal);
        var kept = LetterEntry.In(byKey.Keys).Where(IsRestored).SelectMany(entry => entry.Records)
            .Where(key => LetterKey.ReplayTimeIn(key) is not { } replayed || !(replayed > time || replayed >= dropped))
            .ToHashSet(StringComparer.Ordinal);
        return all.Where(record => LetterKey.Parse(record.Key) is null || kept.Contains(record.Key));

        // A letter that lacks records was being deleted while the backup read it.
        bool IsRestored(LetterEntry entry) => entry.Exists && LetterRecord.Parse(byKey[entry.Key.Head]) is var letter
            && entry.Size >= letter.Parts && IsBefore(letter, ends.ElementAtOrDefault(letter.Partition), hasMoved ? null : time);
    }

    /// <summary>The records for a re-partitioned book, in which each letter has a position at or before its event. A new placement rule
    /// changes the hash in its keys.</summary>
    /// <param name="records">Those of the former book.</param>
    /// <param name="former">Translates its positions.</param>
    /// <param name="map">The partitions of the new book.</param>
    public static IEnumerable<CoordinationRecord> Move(IEnumerable<CoordinationRecord> records, FormerPositions former, PartitionMap map)
    {
        foreach (var same in records.GroupBy(record => LetterKey.Parse(record.Key)))
        {
            var head = same.FirstOrDefault(record => record.Key == same.Key?.Head);
            foreach (var record in head is null ? same : Move(same, head, former, map))
                yield return record;
        }
    }

    /// <summary>Deletes the letters of subscriptions whose events lie beyond the ends of the journals.</summary>
    public static async ValueTask DropLostParkedAsync(LetterStore store, IReadOnlyList<long> ends, CancellationToken cancellationToken)
    {
        foreach (var entry in await store.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (entry.Key.IsOfSubscription && await store.ReadAsync(entry.Key, cancellationToken).ConfigureAwait(false) is { } letter
                && !IsBefore(letter, ends.ElementAtOrDefault(letter.Partition), time: null))
                await store.DeleteAsync(entry, cancellationToken).ConfigureAwait(false);
        }
    }

    private static IEnumerable<CoordinationRecord> Move(
        IGrouping<LetterKey?, CoordinationRecord> records, CoordinationRecord head, FormerPositions former, PartitionMap map)
    {
        var letter = LetterRecord.Parse(head);
        var key = LetterKey.Of(records.Key!.Value.Reaction, letter.ToStreamId(), new StreamVersion(letter.Version), map);
        return records.Select(record => record with
        {
            Key = key.Head + record.Key[head.Key.Length..],
            Value = record.Key == head.Key ? Move(letter, former, key.PartitionIn(map)).ToBytes() : record.Value,
        });
    }

    private static LetterRecord Move(LetterRecord letter, FormerPositions former, PartitionId partition)
    {
        var mark = former.Marks.LastOrDefault(mark => mark[letter.Partition] <= letter.Offset) ?? former.Marks[0];
        return letter with { Partition = partition.Value, Offset = mark[former.Partitions + partition.Value], Moved = true };
    }

    /// <summary>The event of a moved letter may have been truncated, and its partition may be empty since.</summary>
    private static bool IsBefore(LetterRecord letter, long end, DateTimeOffset? time) =>
        letter.Moved ? letter.Offset <= end && (time is null || letter.Time <= time || letter.FailedAt <= time) : letter.Offset < end;
}
