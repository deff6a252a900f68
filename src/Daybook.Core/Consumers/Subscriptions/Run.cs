using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>
/// Events of one partition on their way to the loop, in order. It ends with the first one that is refused, which is its result;
/// null when all were acknowledged, or the rest must be read again.
/// </summary>
/// <param name="held">Their partition.</param>
/// <param name="events">The events.</param>
/// <param name="first">The first one that is not done.</param>
/// <param name="attempt">How often that one will have been delivered.</param>
/// <param name="isReplay">True for a parked event, which the partition has passed long ago.</param>
/// <param name="scheduler">Runs what follows.</param>
internal sealed class Run(HeldPartition held, IReadOnlyList<BookEvent> events, int first, int attempt, bool isReplay, Scheduler scheduler)
    : Promise<DeliveredEvent?>(scheduler)
{
    private int _attempt = attempt;
    private DeliveredEvent? _given;

    public HeldPartition Held => held;

    public required ReadSession Session { get; init; }

    public bool IsReplay => isReplay;

    /// <summary>The last event that the loop was given.</summary>
    public DeliveredEvent? Given => _given;

    /// <summary>The place of its next event in the book's order. A replay comes first.</summary>
    public (SequenceNumber Number, int Partition) Place => isReplay ? default : (events[Next].Recorded.Sequence, held.Partition.Value);

    public SequenceNumber Last => events[^1].Recorded.Sequence;

    /// <summary>The event that is not done.</summary>
    public int Next { get; private set; } = first;

    /// <summary>Whether the next event may have killed an earlier holder. A parked event may have, whatever its partition does.</summary>
    public bool IsSuspect() => isReplay || held.Suspects?.Includes(events[Next].Recorded) == true;

    /// <summary>Gives the next event to the loop.</summary>
    public DeliveredEvent Deliver() => _given = new DeliveredEvent(events[Next], _attempt);

    /// <summary>The loop is done with what it was given.</summary>
    /// <returns>Whether there is more to give.</returns>
    public bool Settle()
    {
        _given!.Close(asksForNext: true);
        SubscriptionTelemetry.Count(held.Subscription, _given);
        if (_given.Refusal is not null)
            TrySetResult(_given);
        else
            Acknowledge(_given);
        return !IsSettled; // it is settled also when the partition was lost meanwhile
    }

    /// <summary>The loop has ended while it had an event.</summary>
    /// <param name="isStopped">True when it was told to stop: unless it refused the event, that is no failed attempt.</param>
    public ValueTask AbandonAsync(bool isStopped)
    {
        _given!.Close(asksForNext: false);
        return isStopped && _given.Refusal is null ? default : new(held.FailAsync(_given, isReplay));
    }

    private void Acknowledge(DeliveredEvent done)
    {
        held.Attempts.Forget(done.Stored);
        if (!isReplay)
            held.Pass(done.After);
        _attempt = 1;
        if (++Next == events.Count)
            TrySetResult(null);
    }
}
