namespace Daybook;

/// <summary>An event returned when reading the whole book, with the position from which to continue reading after it.</summary>
public readonly record struct BookEvent
{
    private readonly BookPosition _before;
    private readonly Func<RecordedEvent, object> _decode;

    internal BookEvent(RecordedEvent recorded, BookPosition before, ReadPlace after, Func<RecordedEvent, object> decode) =>
        (Recorded, _before, After, _decode) = (recorded, before, after, decode);

    /// <summary>The event as stored, with stream, version and metadata.</summary>
    public RecordedEvent Recorded { get; }

    /// <summary>The position before its batch.</summary>
    internal BookPosition Before => _before;

    /// <summary>The place after it in its partition.</summary>
    internal ReadPlace After { get; }

    /// <summary>
    /// The position to resume from after this event. Store it atomically with the event's effects to process each event exactly once.
    /// </summary>
    public BookPosition Checkpoint => _before.With(Recorded.Position.Partition, After);

    /// <summary>
    /// Deserializes the event's body, and converts (upcasts) an old event type to its current type. The result is not cached.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: no event type of that name is registered.
    /// <see cref="ErrorCode.Corrupted"/>: the body is not a value of its type.</exception>
    public object Deserialize() => _decode(Recorded);
}
