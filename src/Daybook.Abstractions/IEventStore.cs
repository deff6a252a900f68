namespace Daybook;

/// <summary>Streams of events as bytes, with optimistic concurrency.</summary>
public interface IEventStore
{
    /// <summary>Appends events to one stream, all or none, exactly once for the command id.</summary>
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

    /// <summary>Reads a stream as of now, durable events only. Setting or cancelling a timer takes a version but is not returned, so the
    /// stream's version may be higher than that of its last event.</summary>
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

    /// <summary>
    /// Reads the events of all streams, up to what is durable now; a few that come meanwhile may be among them. Each partition's events
    /// come in their order, without gap or double; those of different partitions are mixed. Works in any process of the book,
    /// whichever owns the partitions.
    /// </summary>
    /// <param name="from">Where to go on: <see cref="BookEvent.Checkpoint"/> of the last event that was read. Null:
    /// from the first event that is kept.</param>
    /// <param name="filter">Which events; null for all.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException">The position belongs to another book (<see cref="ErrorCode.OtherBook"/>), events after it were
    /// truncated (<see cref="ErrorCode.Truncated"/>), or it lies beyond the head (<see cref="ErrorCode.InvalidArgument"/>,
    /// as for a filter that no event can pass).</exception>
    IAsyncEnumerable<BookEvent> ReadAllAsync(BookPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);

    /// <summary>
    /// The same, but goes on for ever: when there is nothing more it waits, and gets new events as they become durable. It reads no faster
    /// than it is enumerated, outlives changes of owners, and tries again while a store cannot be reached. It ends with the token, or with
    /// the book (<see cref="ErrorCode.Closed"/>).
    /// </summary>
    /// <inheritdoc cref="ReadAllAsync"/>
    IAsyncEnumerable<BookEvent> SubscribeAsync(BookPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);

    /// <summary>
    /// Subscribes under a name. All subscribers of a name share the partitions, in any processes of the book, and the book keeps what is
    /// done: each event goes to one of them, in the order of its partition. It is acknowledged when its subscriber asks for the next one;
    /// see <see cref="DeliveredEvent.Nack"/> for one that cannot be handled.
    /// </summary>
    /// <remarks>
    /// At least once: progress is saved each second and at the end, so what was done in the last second before a crash comes again. The
    /// others take over from a process that has died after 10 s, and from a loop that is busy with one event after 5 minutes;
    /// that event comes again too.
    /// </remarks>
    /// <param name="name">1 to 100 letters, digits, <c>-</c> and <c>_</c>.</param>
    /// <param name="filter">Which events; null for all. The same for all subscribers of the name; only its types may grow.</param>
    /// <param name="from">Where the first subscriber of the name begins; null for the first event that is kept.
    /// Later it has no effect.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException">As for <see cref="ReadAllAsync"/>. <see cref="ErrorCode.InvalidArgument"/> also when the name has
    /// another filter.</exception>
    IAsyncEnumerable<DeliveredEvent> SubscribeAsync(
        string name, EventFilter? filter = null, BookPosition? from = null, CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);

    /// <summary>The events that a named subscription has set aside, the oldest first.</summary>
    ValueTask<IReadOnlyList<ParkedEvent>> ParkedAsync(string name, CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);

    /// <summary>Has a subscriber of the name get a parked event again, in about a second.
    /// It stays parked until it is acknowledged.</summary>
    /// <param name="parked">One that is no longer parked is left alone.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask ReplayAsync(ParkedEvent parked, CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);

    /// <summary>Forgets a parked event; it stays in its stream.</summary>
    /// <inheritdoc cref="ReplayAsync"/>
    ValueTask DropAsync(ParkedEvent parked, CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);

    /// <summary>Lists the streams of a category with their version and the time of their last event, partition by partition.</summary>
    /// <param name="category">The part of their names before the first <c>/</c>.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: a partition has no owner, or got another one meanwhile in a
    /// book below level 0.3.0; list them again.</exception>
    IAsyncEnumerable<StreamSummary> StreamsAsync(string category, CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);

    /// <summary>The position after the last event of now, to subscribe to what comes next.</summary>
    ValueTask<BookPosition> HeadAsync(CancellationToken cancellationToken = default) =>
        throw OlderImplementation.Lacks(this);
}

/// <summary>An event as bytes, for programs that use the event store alone.</summary>
/// <param name="Type">The stored type name; 1 to 200 characters.</param>
/// <param name="Data">The body. Daybook copies it before the append call returns its task.</param>
public readonly record struct EventData(string Type, ReadOnlyMemory<byte> Data)
{
    /// <summary>The media type of the body, such as <c>application/x-protobuf</c>, for those that read it; null for what the book's
    /// serializer writes, and always null in the stream of an aggregate. 1 to 200 characters.</summary>
    public string? ContentType { get; init; }
}
