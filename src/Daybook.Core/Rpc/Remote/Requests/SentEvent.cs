using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>The bytes of an event in a response, without partition and stream.</summary>
internal static class SentEvent
{
    /// <summary>What one takes at least.</summary>
    public const int LeastBytes = 32;

    public static void Write(RecordEncoder encoder, RecordedEvent recorded)
    {
        encoder.WriteVarint(recorded.Version.Value);
        encoder.WriteVarint(recorded.Position.Offset.Value);
        encoder.WriteText(recorded.Type);
        encoder.WriteBytes(recorded.Data.Span);
        CommandHeader.Of(recorded.Metadata, fingerprint: 0).Write(encoder);
        encoder.WriteText(recorded.ContentType ?? "");
        encoder.WriteVarint(recorded.Tags?.Count ?? 0);
        foreach (var tag in recorded.Tags ?? [])
            encoder.WriteText(tag);
    }

    public static RecordedEvent Read(ref RecordDecoder decoder, PartitionId partition, StreamId stream)
    {
        var (version, offset) = (new StreamVersion(decoder.ReadVarint()), new JournalOffset(decoder.ReadVarint()));
        var (type, data) = (decoder.ReadText(), decoder.ReadBytes().ToArray());
        var metadata = RecordedCommand.Read(ref decoder).Metadata();
        return new RecordedEvent(stream, version, new Position(partition, offset), type, data, metadata)
        {
            ContentType = decoder.ReadText() is { Length: > 0 } contentType ? contentType : null,
            Tags = ReadTags(ref decoder),
        };
    }

    private static string[]? ReadTags(ref RecordDecoder decoder)
    {
        if (decoder.ReadCountOf(1) is not (> 0 and var count))
            return null;
        var tags = new string[count];
        for (var i = 0; i < count; i++)
            tags[i] = decoder.ReadText();
        return tags;
    }
}
