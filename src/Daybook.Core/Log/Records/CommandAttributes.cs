using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>What a command header has beyond its flags, of which none is left: each attribute begins with its kind. Format 4.</summary>
internal static class CommandAttributes
{
    private const byte ResultKind = 1;

    /// <summary>Writes what the handler returned beside its events.</summary>
    public static void Write(RecordEncoder encoder, in EventData result)
    {
        encoder.Require(EntryFeatures.Results);
        var place = encoder.BeginLength();
        encoder.WriteByte(ResultKind);
        var body = StoredEvent.Begin(encoder, result.Type);
        encoder.WriteRaw(result.Data.Span);
        StoredEvent.End(encoder, body);
        encoder.EndLength(place);
    }

    /// <summary>What the handler returned.</summary>
    public static EventData Result(ReadOnlySpan<byte> block)
    {
        var decoder = new RecordDecoder(block);
        var kind = decoder.ReadByte();
        return kind == ResultKind
            ? new EventData(decoder.ReadText(), decoder.ReadBlock().ToArray())
            : throw new DaybookException(ErrorCode.Corrupted,
                $"A command header in a journal record has an attribute of the unknown kind {kind}.");
    }
}
