using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>A verified entry of a journal.</summary>
/// <param name="Ledger">The ledger it stands in.</param>
/// <param name="Entry">Its ordinal there.</param>
/// <param name="Frame">Its frame.</param>
/// <param name="Data">All its bytes, the frame included.</param>
internal readonly record struct JournalEntry(LedgerId Ledger, uint Entry, EntryFrame Frame, ReadOnlyMemory<byte> Data)
{
    /// <summary>Before the first record.</summary>
    public RecordCursor Records => new(Data.Span);

    /// <summary>What its records may use.</summary>
    public EntryFeatures Features => EntryFormat.Of(Data.Span).Features & ~EntryFeatures.Sequenced;

    /// <summary>The number of its last record; the default value if it has no numbers.</summary>
    public SequenceNumber LastNumber => EntryNumbers.Of(Data.Span, int.MaxValue);

    /// <summary>The number of one of its records; the default value if it has no numbers.</summary>
    public SequenceNumber NumberAt(JournalOffset offset) => EntryNumbers.Of(Data.Span, (int)(offset.Value - Frame.First.Value));

    /// <summary>Whether it may have been written below level 0.3.0.</summary>
    public bool IsBelowLevel03 => Data.Span[1] < EntryFormat.Last;

    /// <summary>Where its records stand, in order.</summary>
    public List<int> Places()
    {
        var places = new List<int>(Math.Min(Frame.Count, Data.Length)); // a damaged count must not size the list
        for (var record = Records; record.MoveNext();)
            places.Add(record.Start);
        return places;
    }

    /// <summary>When its first command was decided; null if it has none.</summary>
    public DateTimeOffset? FirstTime()
    {
        for (var cursor = Records; cursor.MoveNext();)
        {
            if (cursor.Read().Time is { } time)
                return time;
        }
        return null;
    }

    /// <summary>The record at an offset within the entry.</summary>
    public JournalRecord RecordAt(JournalOffset offset)
    {
        var cursor = Records;
        for (var at = Frame.First; at <= offset; at = at.Plus(1))
            cursor.MoveNext();
        return cursor.Read();
    }

    /// <summary>At the record of a known place.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/> when none stands there.</exception>
    public RecordCursor RecordAt(int place)
    {
        var cursor = Records;
        cursor.MoveTo(place);
        return cursor;
    }
}
