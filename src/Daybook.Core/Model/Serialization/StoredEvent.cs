using Daybook.Core.Common;

namespace Daybook.Core.Model;

/// <summary>One event of a group: its stored type name, its body, and its attributes if it has any.</summary>
internal readonly ref struct StoredEvent(EventAttributes attributes, ReadOnlySpan<byte> type, int bodyStart, int bodyLength)
{
    /// <summary>What an event takes at least.</summary>
    public const int LeastBytes = 5;

    public EventAttributes Attributes { get; } = attributes;

    /// <summary>The stored type name in UTF-8.</summary>
    public ReadOnlySpan<byte> Type { get; } = type;

    /// <summary>Where the body begins in what was decoded.</summary>
    public int BodyStart { get; } = bodyStart;

    public int BodyLength { get; } = bodyLength;

    /// <summary>Writes the head of an event, after its <see cref="EventAttributes"/>; the caller writes the body,
    /// then calls <see cref="End"/>.</summary>
    /// <returns>The place for <see cref="End"/>.</returns>
    public static int Begin(RecordEncoder encoder, string type)
    {
        encoder.WriteText(type);
        return encoder.BeginLength();
    }

    public static void End(RecordEncoder encoder, int place) => encoder.EndLength(place);

    public static StoredEvent Read(scoped ref RecordDecoder decoder)
    {
        var type = decoder.ReadBytes();
        var attributes = default(EventAttributes);
        if (type.IsEmpty)
        {
            attributes = EventAttributes.Read(ref decoder);
            type = decoder.ReadBytes();
        }
        var length = decoder.ReadInt32();
        var start = decoder.Position;
        decoder.Skip(length);
        return new StoredEvent(attributes, type, start, length);
    }
}
