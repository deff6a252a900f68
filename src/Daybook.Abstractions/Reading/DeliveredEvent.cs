namespace Daybook;

/// <summary>
/// An event delivered by a subscription whose progress Daybook saves. Requesting the next event marks this one as handled, unless you first
/// report a failure with <see cref="Nack"/> or <see cref="Park"/>. Requesting it before you have looked at this one fails.
/// </summary>
public sealed class DeliveredEvent
{
    private readonly BookEvent _event;
    private readonly Lock _lock = new();
    private bool _isClosed;
    private bool _isAcknowledged;
    private volatile bool _isSeen;

    internal DeliveredEvent(BookEvent next, int attempt) => (_event, Attempt) = (next, attempt);

    /// <inheritdoc cref="BookEvent.Recorded"/>
    public RecordedEvent Recorded => See().Recorded;

    /// <summary>The number of this delivery attempt, from 1.</summary>
    /// <remarks>
    /// It increases after each <see cref="Nack"/>, and when a subscriber's loop ends without acknowledging the event, as after an
    /// exception. Repeated crashes count from the third on.
    /// </remarks>
    public int Attempt { get; }

    /// <summary>The event for the engine, whose looks do not count.</summary>
    internal RecordedEvent Stored => _event.Recorded;

    /// <summary>Whether the application has looked at the event.</summary>
    internal bool IsSeen => _isSeen || Refusal is not null;

    internal ReadPlace After => _event.After;

    internal string? Refusal { get; private set; }

    internal bool IsToBeParked { get; private set; }

    /// <inheritdoc cref="BookEvent.Deserialize"/>
    public object Deserialize() => See().Deserialize();

    /// <summary>
    /// Reports that handling the event failed, so that it is delivered again after 1, 2, 4 and 8 seconds. After the fifth failure, the
    /// event is set aside (parked).
    /// </summary>
    /// <remarks>
    /// Later events in its partition wait, and other partitions continue. The call takes effect when you request the next event.
    /// </remarks>
    /// <param name="reason">The reason. Up to 200 characters are stored with a parked event.</param>
    /// <exception cref="InvalidOperationException">It is too late: the next event was asked for already.</exception>
    public void Nack(string reason) => Refuse(reason, parks: false);

    /// <summary>
    /// Marks the event as failed without retrying it, so that the subscription continues with later events.
    /// <see cref="IEventStore.ParkedAsync"/> lists these failed events.
    /// </summary>
    /// <inheritdoc cref="Nack"/>
    public void Park(string reason) => Refuse(reason, parks: true);

    /// <summary>The loop has asked for the next event, or has ended.</summary>
    internal void Close(bool asksForNext)
    {
        lock (_lock)
            (_isClosed, _isAcknowledged) = (true, asksForNext && Refusal is null);
    }

    private BookEvent See()
    {
        _isSeen = true;
        return _event;
    }

    private void Refuse(string reason, bool parks)
    {
        ArgumentNullException.ThrowIfNull(reason);
        WellFormed.Check(reason, "The reason for rejecting an event");
        lock (_lock)
        {
            if (!_isClosed)
                (Refusal, IsToBeParked) = (reason, IsToBeParked || parks);
            else if (_isAcknowledged || (parks && !IsToBeParked))
                throw new InvalidOperationException(
                    $"It is too late to reject version {Recorded.Version} of '{Recorded.Stream}': the loop has moved on, and the event " +
                    $"{(_isAcknowledged ? "was acknowledged" : "will be delivered again")}. Finish each event before asking for the " +
                    "next. Parallel.ForEachAsync, Chunk and channels read ahead; to work in parallel, run several loops under one name.");
        }
    }
}

/// <summary>
/// An event that a subscriber failed to handle. The subscription has skipped it, and keeps it on a list so that you can retry it.
/// </summary>
/// <param name="Subscription">The name of the subscription that failed to handle the event.</param>
/// <param name="Position">The event's position in the book.</param>
/// <param name="Stream">The event's stream. Use <see cref="IEventStore.ReadAsync"/> to read the event from it.</param>
/// <param name="Version">The event's number in its stream, from 1.</param>
/// <param name="Reason">The reason why the last attempt to handle the event failed.</param>
/// <param name="ParkedAt">The time at which the subscription gave up on the failed event and skipped it.</param>
/// <param name="IsReplaying">Whether the event is waiting to be delivered again after a call to <c>ReplayAsync</c>.</param>
public sealed record ParkedEvent(
    string Subscription, Position Position, StreamId Stream, StreamVersion Version, string Reason, DateTimeOffset ParkedAt,
    bool IsReplaying);
