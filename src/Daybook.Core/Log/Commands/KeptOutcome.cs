using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// What a run keeps of a command whose record is truncated: that record without its events, after the format of its entry and its kind.
/// The bytes are copied, so encrypted results stay encrypted.
/// </summary>
internal static class KeptOutcome
{
    public static void Write(RecordEncoder encoder, in RecordCursor cursor, EntryFeatures features)
    {
        var record = cursor.Read();
        encoder.WriteByte(EntryFormat.Least(features).Number);
        encoder.WriteByte((byte)cursor.Kind);
        if (record.Step == TransactionStep.Decided)
            RecordBodies.BeginDecision(encoder, record.Transaction, []);
        if (record.IsAccepted)
            EventsRecord.Write(encoder, record.Command, record.ResultVersion, groups: 0);
        else
            encoder.WriteRaw(cursor.Body);
    }

    public static EntryFeatures FeaturesOf(ReadOnlySpan<byte> value) => EntryFormat.Of(value[0]).Features;

    public static RecordKind KindOf(ReadOnlySpan<byte> value) => (RecordKind)value[1];

    public static ReadOnlySpan<byte> BodyOf(ReadOnlySpan<byte> value) => value[2..];

    public static JournalRecord Read(ReadOnlySpan<byte> value) => new(KindOf(value), BodyOf(value));
}
