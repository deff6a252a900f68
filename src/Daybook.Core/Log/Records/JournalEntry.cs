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

    /// <summary>Where its records stand, in order.</summary>
    public List<int> Places()
    {
        var places = new List<int>(Math.Min(Frame.Count, Data.Length)); // a damaged count must not size the list
        for (var record = Records; record.MoveNext();)
            places.Add(record.Start);
        return places;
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
