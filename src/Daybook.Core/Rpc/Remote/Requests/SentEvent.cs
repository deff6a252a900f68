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
        EventContent.Write(encoder, recorded);
    }

    public static RecordedEvent Read(ref RecordDecoder decoder, PartitionId partition, StreamId stream)
    {
        var (version, offset) = (new StreamVersion(decoder.ReadVarint()), new JournalOffset(decoder.ReadVarint()));
        var type = decoder.ReadText();
        return EventContent.Read(ref decoder, stream, version, new Position(partition, offset), type);
    }
}
