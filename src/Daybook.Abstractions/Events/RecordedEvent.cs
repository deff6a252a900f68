using System.Text.Json.Serialization;

namespace Daybook;

/// <summary>A committed event in its stored form, with its stream, position and metadata.</summary>
/// <param name="Stream">The id of the stream (one aggregate's events) that contains the event, such as <c>account/alice</c>.</param>
/// <param name="Version">The event's number in its stream, from 1.</param>
/// <param name="Position">Where the event is in the book: its Daybook partition, and its offset in that partition's event log.</param>
/// <param name="Type">The name that the event's type is stored under, such as <c>opened.v1</c>.</param>
/// <param name="Data">The serialized event. The buffer stays valid, so you can keep it without copying.</param>
/// <param name="Metadata">Information about the command that produced the event, such as its id and time.</param>
public sealed record RecordedEvent(
    [property: JsonConverter(typeof(IdentifierConverter))] StreamId Stream,
    [property: JsonConverter(typeof(IdentifierConverter))] StreamVersion Version,
    [property: JsonConverter(typeof(IdentifierConverter))] Position Position,
    string Type,
    ReadOnlyMemory<byte> Data,
    EventMetadata Metadata)
{
    /// <summary>
    /// The aggregates that share this event, such as <c>course/7</c> and <c>student/42</c> for an enrollment. Null if the event belongs to
    /// only one aggregate.
    /// </summary>
    /// <remarks>
    /// Each item is a stream name, and the event's own stream is first. To share an event, mark its properties with
    /// <see cref="TagAttribute"/>.
    /// </remarks>
    public IReadOnlyList<string>? Tags { get; init; }

    /// <summary>
    /// The media type of the event's data, if the application supplied the bytes itself. Null if the book serialized the event.
    /// </summary>
    /// <remarks>It is the value that was given in <see cref="EventData.ContentType"/>.</remarks>
    public string? ContentType { get; init; }

    /// <summary>
    /// Deserializes an event from <see cref="IEventStore.ReadAsync"/>, decrypts its personal data, and converts (upcasts) an old event type
    /// to its current type. The result is not cached.
    /// </summary>
    /// <exception cref="DaybookException">As for <see cref="BookEvent.Deserialize"/>, or the key store has failed.
    /// <see cref="ErrorCode.InvalidArgument"/>: the event is from another source.</exception>
    public object Deserialize() => AsStored.Attachment.Value is Func<RecordedEvent, object> decode
        ? decode(this)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            "This RecordedEvent is not from IEventStore.ReadAsync, so it has no deserializer. Use Deserialize(), Body or Event of the " +
            "object whose Recorded it is.");

    /// <summary>Whether this is the event as it stands in another stream than its own.</summary>
    internal bool IsCopy => Tags is [var own, ..] && own != Stream.Value;

    internal EventRank Rank { get; init; }

    /// <summary>Lets the builds that share this instance also share what was made of it. See also <see cref="AsStored"/>.</summary>
    internal EventAttachment Attachment { get; set; }

    /// <summary>The event that was read. A copy with the names or metadata that its tenant sees has that one attached.</summary>
    internal RecordedEvent AsStored => Attachment.Value is RecordedEvent stored ? stored.AsStored : this;

    /// <summary>The place of its record in the book's order.</summary>
    internal SequenceNumber Sequence =>
        Metadata.Origin.Sequence == default ? SequenceNumber.OfTime(Metadata.Time) : Metadata.Origin.Sequence;
}
