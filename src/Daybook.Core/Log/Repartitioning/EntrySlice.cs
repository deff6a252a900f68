namespace Daybook.Core.Log;

/// <summary>The records of an entry that are placed together: all of them, unless a reaction starts within the entry.</summary>
/// <param name="First">The offset of the first record.</param>
/// <param name="Next">The offset after the last.</param>
/// <param name="Time">When the first command was decided, as far as that can be seen.</param>
/// <param name="HasEvents">Whether a record makes events visible to readers.</param>
internal readonly record struct EntrySlice(JournalOffset First, JournalOffset Next, DateTimeOffset Time, bool HasEvents)
{
    /// <summary>A slice of the entry that a journal has come to.</summary>
    public static EntrySlice Of(SourceJournal from, JournalOffset first, JournalOffset next)
    {
        var (offset, time, hasEvents) = (from.Entry.Frame.First, (DateTimeOffset?)null, false);
        for (var cursor = from.Entry.Records; offset < next && (time is null || !hasEvents) && cursor.MoveNext(); offset = offset.Plus(1))
        {
            if (offset < first)
                continue;
            var record = cursor.Read();
            time ??= record.Time;
            hasEvents |= record.IsAccepted || record.Step == TransactionStep.Committed;
        }
        return new EntrySlice(first, next, time ?? from.Time, hasEvents);
    }
}
