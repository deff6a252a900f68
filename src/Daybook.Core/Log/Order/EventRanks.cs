using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Records store events by stream, and transactions store them by partition. If a command has emitted them in another order, each of its
/// records ends with an <see cref="EventRank"/> for every event. Level 0.5.0; the layout is in docs/internals/journal-format.md.
/// </summary>
internal static class EventRanks
{
    /// <summary>Writes them after the last group of a record.</summary>
    public static void Write(RecordEncoder encoder, ReadOnlySpan<int> ranks)
    {
        foreach (var rank in ranks)
            encoder.WriteVarint(rank);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static int[] Read(ref RecordDecoder decoder, int events)
    {
        var ranks = new List<int>(Math.Min(events, 64)); // a damaged count must not size the list
        while (ranks.Count < events)
            ranks.Add(decoder.ReadCount());
        return [.. ranks];
    }

    /// <summary>The ranks of a record whose groups are all unread; null if it has none.</summary>
    public static int[]? Of(EventGroups groups)
    {
        var events = 0;
        while (groups.Left > 0)
            events += groups.Next().Count;
        return groups.RanksOf(events);
    }

    /// <summary>Puts the events of a record or a command into the emitted order, if all have stored ranks.</summary>
    public static void Sort(Span<RecordedEvent> events)
    {
        var isSorted = true;
        for (var i = 0; i < events.Length; i++)
        {
            if (!events[i].Rank.IsStored)
                return;
            isSorted &= i == 0 || events[i - 1].Rank.Value <= events[i].Rank.Value;
        }
        if (isSorted)
            return;
        var keys = events.Length <= 64 ? stackalloc long[events.Length] : new long[events.Length];
        for (var i = 0; i < events.Length; i++)
            keys[i] = ((long)events[i].Rank.Value << 32) + i; // keeps the order of equal ranks
        keys.Sort(events);
    }

    /// <summary>Writes the rank of an event into a response.</summary>
    public static void WriteRank(this RecordEncoder encoder, RecordedEvent recorded) =>
        encoder.WriteVarint(recorded.Rank.IsStored ? recorded.Rank.Value + 1L : 0);

    /// <summary>Gives an event the rank that a response has for it.</summary>
    public static RecordedEvent ReadRank(this ref RecordDecoder decoder, RecordedEvent recorded) =>
        decoder.ReadCount() is > 0 and var sent ? recorded with { Rank = new(sent - 1, IsStored: true) } : recorded;
}
