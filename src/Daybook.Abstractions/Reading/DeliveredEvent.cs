namespace Daybook;

/// <summary>An event as a subscriber of a name gets it. Asking for the next one acknowledges it, unless it was refused before.</summary>
public sealed class DeliveredEvent
{
    private readonly BookEvent _event;
    private readonly Lock _lock = new();
    private bool _isClosed;
    private bool _isAcknowledged;

    internal DeliveredEvent(BookEvent next, int attempt) => (_event, Attempt) = (next, attempt);

    /// <inheritdoc cref="BookEvent.Recorded"/>
    public RecordedEvent Recorded => _event.Recorded;

    /// <summary>1 at first, and one more after each refusal and each loop that ended with the event in hand, as by an exception. Repeated
    /// crashes count from the third on.</summary>
    public int Attempt { get; }

    internal ReadPlace After => _event.After;

    internal string? Refusal { get; private set; }

    internal bool IsToBeParked { get; private set; }

    /// <inheritdoc cref="BookEvent.Deserialize"/>
    public object Deserialize() => _event.Deserialize();

    /// <summary>
    /// Refuses the event for now: it comes again after 1 s, then after 2, 4 and 8 s, and is parked after the fifth refusal. Meanwhile the
    /// events after it in its partition wait; other partitions go on. Takes effect when the next event is asked for.
    /// </summary>
    /// <param name="reason">Is kept with a parked event; up to 200 characters of it.</param>
    /// <exception cref="InvalidOperationException">It is too late: the next event was asked for already.</exception>
    public void Nack(string reason) => Refuse(reason, parks: false);

    /// <summary>Sets the event aside without further attempts; the events after it go on. See
    /// <see cref="IEventStore.ParkedAsync"/>.</summary>
    /// <inheritdoc cref="Nack"/>
    public void Park(string reason) => Refuse(reason, parks: true);

    /// <summary>The loop has asked for the next event, or has ended.</summary>
    internal void Close(bool asksForNext)
    {
        lock (_lock)
            (_isClosed, _isAcknowledged) = (true, asksForNext && Refusal is null);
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

/// <summary>An event that a subscription has set aside.</summary>
/// <param name="Subscription">The name of the subscription.</param>
/// <param name="Position">Where the event is.</param>
/// <param name="Stream">Its stream; <see cref="IEventStore.ReadAsync"/> reads it from there.</param>
/// <param name="Version">Its version in the stream.</param>
/// <param name="Reason">Why it was refused last.</param>
/// <param name="ParkedAt">When it was parked.</param>
/// <param name="IsReplaying">True when a subscriber is to get it again.</param>
public sealed record ParkedEvent(
    string Subscription, Position Position, StreamId Stream, StreamVersion Version, string Reason, DateTimeOffset ParkedAt,
    bool IsReplaying);
