namespace Daybook;

/// <summary>Appends, reads and subscribes to streams of serialized events, with optimistic concurrency.</summary>
public interface IEventStore
{
    /// <summary>
    /// Appends events to one stream atomically, if it has the expected version. A retry with the same id does not append them again.
    /// </summary>
    /// <param name="stream">The stream.</param>
    /// <param name="expected">What the caller believes the stream's version to be.</param>
    /// <param name="events">One or more events; copied before the call returns.</param>
    /// <param name="id">The id of this append; use the same for every retry of it.</param>
    /// <param name="options">Correlation and tenant; may be null. Its expected version is not used.</param>
    /// <param name="cancellationToken">Honoured until the append is handed to its partition.</param>
    /// <returns>Accepted, conflict or in doubt.</returns>
    /// <exception cref="DaybookException">Nothing was written: invalid argument, too large, overloaded, no owner. An argument is invalid
    /// also where the stream belongs to an aggregate and an event is of an unknown type, cannot be read, or cannot be folded into the
    /// state.</exception>
    ValueTask<Outcome> AppendAsync(
        StreamId stream,
        ExpectedVersion expected,
        ReadOnlyMemory<EventData> events,
        CommandId id,
        CommandOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Reads the events that are durably stored in one stream at the time of the call.</summary>
    /// <remarks>
    /// Setting or cancelling a timer takes a version but is not returned, so the stream's version may be higher than that of its last
    /// event.
    /// </remarks>
    /// <param name="stream">The stream; one without events yields nothing.</param>
    /// <param name="from">The first version to yield: forwards from it up, backwards from it down. Null: from the first,
    /// or from the last.</param>
    /// <param name="direction">Forwards by default.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: the reader has come to events that were truncated or have
    /// expired. Backwards, it has yielded all that are left by then.</exception>
    IAsyncEnumerable<RecordedEvent> ReadAsync(
        StreamId stream,
        StreamVersion? from = null,
        ReadDirection direction = ReadDirection.Forwards,
        CancellationToken cancellationToken = default);

    /// <summary>Reads the stored events of all streams, and stops at the end. Events appended during the read may be included.</summary>
    /// <remarks>
    /// Each partition's events are in order, without gaps or duplicates, and partitions are interleaved. It works in any process of the
    /// book, whichever owns the partitions.
    /// </remarks>
    /// <param name="from">
    /// Where to resume: the <see cref="BookEvent.Checkpoint"/> of the last event read. Null starts at the oldest retained event.
    /// </param>
    /// <param name="filter">The events to read, or null for all.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException">The position belongs to another book (<see cref="ErrorCode.OtherBook"/>), events after it were
    /// truncated or have expired (<see cref="ErrorCode.Truncated"/>), or it lies beyond the head
    /// (<see cref="ErrorCode.InvalidArgument"/>, as for a filter that no event can pass).</exception>
    IAsyncEnumerable<BookEvent> ReadAllAsync(BookPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default);

    /// <summary>Reads the events of all streams, then waits for new ones as they become durable.</summary>
    /// <remarks>
    /// It reads only as fast as it is enumerated, survives changes of owner, and retries while a store is unreachable. It ends when the
    /// token is cancelled or the book closes (<see cref="ErrorCode.Closed"/>), and without an error when the book's host begins to stop.
    /// </remarks>
    /// <inheritdoc cref="ReadAllAsync"/>
    IAsyncEnumerable<BookEvent> SubscribeAsync(BookPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Joins a named subscription and receives its events, as in a consumer group. The book stores the subscription's progress.
    /// </summary>
    /// <remarks>
    /// Subscribers with the same name share the partitions, across all processes, and each event goes to one of them in partition order.
    /// Requesting the next event acknowledges the previous one. Call <see cref="DeliveredEvent.Nack"/> for an event that you cannot handle.
    /// Delivery is at least once. Progress is saved every second and at the end, so events from the last second before a crash are
    /// redelivered. Other subscribers take over from a dead process after 10 s, and from a subscriber that is busy with one event after 5
    /// minutes. That event is redelivered too. The subscription ends without an error when the book's host begins to stop.
    /// </remarks>
    /// <param name="name">1 to 100 letters, digits, <c>-</c> and <c>_</c>.</param>
    /// <param name="filter">
    /// The events to read, or null for all. All subscribers must use the same filter, except that types may be added.
    /// </param>
    /// <param name="from">Where the first subscriber of the name begins; null for the first event that is kept.
    /// Later it has no effect. It is required while an idle subscription has the same filter, since that may be the former name.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException">As for <see cref="ReadAllAsync"/>. <see cref="ErrorCode.InvalidArgument"/> also when the name has
    /// another filter, or the loop reads ahead.</exception>
    /// <example>
    /// <code>
    /// await foreach (var delivered in book.Streams.SubscribeAsync("audit", cancellationToken: cancellationToken))
    ///     Console.WriteLine(delivered.Recorded.Type);
    /// </code>
    /// </example>
    IAsyncEnumerable<DeliveredEvent> SubscribeAsync(
        string name, EventFilter? filter = null, BookPosition? from = null, CancellationToken cancellationToken = default);

    /// <summary>Lists the events that a named subscription has parked (set aside after a failure), oldest first.</summary>
    ValueTask<IReadOnlyList<ParkedEvent>> ParkedAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Retries an event that a named subscription set aside after a failure, by delivering it to one subscriber again.</summary>
    /// <remarks>The event arrives in about a second. <see cref="ParkedAsync"/> lists it until it is acknowledged.</remarks>
    /// <param name="parked">The parked event. If it is no longer parked, the call does nothing.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask ReplayAsync(ParkedEvent parked, CancellationToken cancellationToken = default);

    /// <summary>
    /// Removes an event from a named subscription's list of failed events, without retrying it. The event stays in its stream.
    /// </summary>
    /// <inheritdoc cref="ReplayAsync"/>
    ValueTask DropAsync(ParkedEvent parked, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists the streams in a category, such as <c>account</c> for <c>account/alice</c>, each with its version and last event time.
    /// </summary>
    /// <remarks>The streams are listed partition by partition.</remarks>
    /// <param name="category">The part of their names before the first <c>/</c>.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: a partition has no owner; list them again.</exception>
    IAsyncEnumerable<StreamSummary> StreamsAsync(string category, CancellationToken cancellationToken = default);

    /// <summary>Returns the book's current end position. Subscribe from it to receive only new events.</summary>
    ValueTask<BookPosition> HeadAsync(CancellationToken cancellationToken = default);
}

/// <summary>A serialized event to append directly to the event store.</summary>
/// <param name="Type">The name of the event's type, such as <c>opened.v1</c>; 1 to 200 characters.</param>
/// <param name="Data">The serialized event. You can reuse the buffer as soon as <c>AppendAsync</c> returns its task.</param>
public readonly record struct EventData(string Type, ReadOnlyMemory<byte> Data)
{
    /// <summary>
    /// The body's media type, such as <c>application/x-protobuf</c>; 1 to 200 characters. Null means the format of the book's serializer.
    /// </summary>
    /// <remarks>It is information for readers. It is always null in an aggregate's stream.</remarks>
    public string? ContentType { get; init; }
}
