using System.Text.Json.Serialization;

namespace Daybook;

/// <summary>A committed event in its stored form, with its stream, position and metadata.</summary>
/// <param name="Stream">The stream it belongs to.</param>
/// <param name="Version">The event's number in its stream, from 1.</param>
/// <param name="Position">The event's partition, and the offset in that partition's log at which it became visible to readers.</param>
/// <param name="Type">The stored type name.</param>
/// <param name="Data">The body as stored; stays valid as long as it is referenced.</param>
/// <param name="Metadata">The metadata of the command that produced it.</param>
public sealed record RecordedEvent(
    [property: JsonConverter(typeof(IdentifierConverter))] StreamId Stream,
    [property: JsonConverter(typeof(IdentifierConverter))] StreamVersion Version,
    [property: JsonConverter(typeof(IdentifierConverter))] Position Position,
    string Type,
    ReadOnlyMemory<byte> Data,
    EventMetadata Metadata)
{
    /// <summary>
    /// The names of all streams that the event belongs to through <see cref="TagAttribute"/>, starting with its own stream. Null if it
    /// belongs only to its own stream.
    /// </summary>
    public IReadOnlyList<string>? Tags { get; init; }

    /// <summary>
    /// The body's media type, as given in <see cref="EventData.ContentType"/>. Null if the book's serializer wrote the body.
    /// </summary>
    public string? ContentType { get; init; }

    /// <summary>Whether this is the event as it stands in another stream than its own.</summary>
    internal bool IsCopy => Tags is [var own, ..] && own != Stream.Value;

    internal EventRank Rank { get; init; }

    /// <summary>The place of its record in the book's order.</summary>
    internal SequenceNumber Sequence =>
        Metadata.Origin.Sequence == default ? SequenceNumber.OfTime(Metadata.Time) : Metadata.Origin.Sequence;
}
