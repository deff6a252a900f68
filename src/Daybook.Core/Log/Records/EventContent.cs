using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>The body, metadata, content type and tags of one event. Dead letters store these bytes, and responses carry them.</summary>
internal static class EventContent
{
    public static void Write(RecordEncoder encoder, RecordedEvent recorded)
    {
        encoder.WriteBytes(recorded.Data.Span);
        CommandHeader.Of(recorded.Metadata, fingerprint: 0).Write(encoder);
        encoder.WriteText(recorded.ContentType ?? "");
        encoder.WriteVarint(recorded.Tags?.Count ?? 0);
        foreach (var tag in recorded.Tags ?? [])
            encoder.WriteText(tag);
    }

    public static RecordedEvent Read(ref RecordDecoder decoder, StreamId stream, StreamVersion version, Position position, string type)
    {
        var data = decoder.ReadBytes().ToArray();
        var metadata = RecordedCommand.Read(ref decoder).Metadata();
        return new RecordedEvent(stream, version, position, type, data, metadata)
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
