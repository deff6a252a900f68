namespace Daybook.Core.Log;

/// <summary>A record of a <see cref="SourceJournal"/>.</summary>
/// <param name="Offset">Its offset.</param>
/// <param name="Number">Its stored number; the default value if it has none.</param>
/// <param name="Kind">Its kind.</param>
/// <param name="Body">Its bytes in the entry.</param>
internal readonly record struct SourceRecord(JournalOffset Offset, SequenceNumber Number, RecordKind Kind, ReadOnlyMemory<byte> Body)
{
    public SequenceNumber Sequence => Number.IsStored ? Number : SequenceNumber.OfTime(Read().Time ?? default);

    public static SourceRecord[] AllOf(JournalEntry entry)
    {
        var (records, offset) = (new List<SourceRecord>(), entry.Frame.First);
        for (var cursor = entry.Records; cursor.MoveNext(); offset = offset.Plus(1))
            records.Add(new(offset, entry.NumberAt(offset), cursor.Kind, entry.Data[cursor.BodyStart..cursor.End]));
        return [.. records];
    }

    public JournalRecord Read() => new(Kind, Body.Span);
}
