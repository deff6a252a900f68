using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// What a run keeps of a command whose record is truncated: that record without its events, after the format of its entry and its kind.
/// The bytes are copied, so encrypted results stay encrypted.
/// </summary>
internal static class KeptOutcome
{
    public static void Write(RecordEncoder encoder, in RecordCursor cursor, EntryFeatures features, bool withSources)
    {
        var record = cursor.Read();
        using var header = withSources && record.IsAccepted && record.Groups.Left > 0 ? WithSources(record) : null;
        encoder.WriteByte(EntryFormat.Least(features | (header?.Features ?? default)).Number);
        encoder.WriteByte((byte)cursor.Kind);
        if (record.Step == TransactionStep.Decided)
            RecordBodies.BeginDecision(encoder, record.Transaction, []);
        if (record.IsAccepted)
            EventsRecord.Write(
                encoder, header is null ? record.Command : EventsRecord.CommandOf(header.WrittenSpan), record.ResultVersion, groups: 0);
        else
            encoder.WriteRaw(cursor.Body);
    }

    public static EntryFeatures FeaturesOf(ReadOnlySpan<byte> value) => EntryFormat.Of(value[0]).Features;

    public static RecordKind KindOf(ReadOnlySpan<byte> value) => (RecordKind)value[1];

    public static ReadOnlySpan<byte> BodyOf(ReadOnlySpan<byte> value) => value[2..];

    public static JournalRecord Read(ReadOnlySpan<byte> value) => new(KindOf(value), BodyOf(value));

    /// <summary>Without its events, a result needs the <see cref="ResultSources"/> so that a deletion can find it.</summary>
    /// <returns>Null if the header stays as it is.</returns>
    private static RecordEncoder? WithSources(in JournalRecord record)
    {
        if (record.Command.Result() is not { } result || record.Command.Sources is not null)
            return null;
        var sources = "";
        for (var groups = record.Groups; groups.Left > 0;)
            sources += ResultSources.TextOf(groups.Next().Stream);
        var decoder = new RecordDecoder(record.Command.Bytes);
        var header = new RecordEncoder();
        (CommandHeader.Read(ref decoder) with { Result = result, Sources = sources }).Write(header);
        return header;
    }
}
