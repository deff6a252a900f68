using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Applies an <see cref="IRecordEditor"/> to the records of an entry. Every record keeps its offset and its
/// <see cref="Location"/>.</summary>
internal static class EntryEdit
{
    /// <returns>Null if no record changes.</returns>
    public static JournalEntry? Apply(JournalEntry entry, IRecordEditor editor)
    {
        using var written = new RecordEncoder(entry.Data.Length);
        using var edited = new RecordEncoder();
        written.WriteRaw(entry.Data.Span[..EntryFrame.HeaderBytes]);
        var cursor = entry.Records;
        var isChanged = false;
        for (var from = cursor.End; cursor.MoveNext(); from = cursor.End)
        {
            edited.Rewind(0);
            if (editor.TryEdit(new(cursor.Kind, cursor.Body), edited))
            {
                Write(written, edited, cursor.NextStart - cursor.Start - sizeof(int));
                isChanged = true;
            }
            else
            {
                written.WriteRaw(entry.Data.Span[from..cursor.End]);
            }
        }
        if (!isChanged)
            return null;
        written.WriteRaw(entry.Data.Span[cursor.End..]); // the sequence numbers
        var bytes = written.WrittenSpan.ToArray();
        entry.Frame.Seal(bytes, new EntryFormat(EntryFormat.Last, EntryFormat.Of(entry.Data.Span).Features | written.Features));
        return entry with { Data = bytes };
    }

    private static void Write(RecordEncoder written, RecordEncoder record, int originalLength)
    {
        written.Require(record.Features);
        var length = written.BeginLength();
        if (record.Length != originalLength)
        {
            written.Require(EntryFeatures.Resized);
            written.WriteByte((byte)RecordKind.Resized);
            written.WriteVarint(originalLength);
        }
        written.WriteRaw(record.WrittenSpan);
        written.EndLength(length);
    }
}
