using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// Delivers the waiting events of a partition, with one loop, a lane, for each stream that has any. A lane that waits for a retry or for
/// an operator holds no slot, so it delays no other. Safe for many threads.
/// </summary>
/// <param name="deliverer">Makes the attempts.</param>
/// <param name="slots">Limits those in flight.</param>
/// <param name="context">The clock, the log and the decoder.</param>
/// <param name="skipped">Called with an event that an operator skipped, before the watermark passes it.</param>
/// <param name="changed">Called outside of the lock when an event has finished or failed, or a lane has ended.</param>
internal sealed class StreamLanes(Deliverer deliverer, Slots slots, WindowContext context, Action<RecordedEvent> skipped, Action changed)
{
    private readonly Lock _lock = new();
    private readonly WaitingEvents _waiting = new();
    private readonly Dictionary<StreamId, Failure> _failures = [];
    private int _running;

    /// <inheritdoc cref="WaitingEvents.Watermark"/>
    public JournalOffset Watermark => Locked(() => _waiting.Watermark);

    /// <inheritdoc cref="WaitingEvents.Unread"/>
    public JournalOffset Unread
    {
        get => Locked(() => _waiting.Unread);
        set => Locked(() => _waiting.Unread = value);
    }

    public bool IsFull => Locked(() => _waiting.Count >= ReactionWindow.Limit);

    /// <summary>Whether to add another event. While enough streams can use the slots, reading ahead would only take memory.</summary>
    public bool WantsMore => Locked(() => _waiting.Count < ReactionWindow.Limit && _waiting.Streams - _failures.Count < 2 * slots.Count);

    public bool HasEnded => Volatile.Read(ref _running) == 0;

    /// <summary>Whether the watermark cannot move without an operator.</summary>
    public bool IsParked => Locked(() =>
        _waiting.Oldest is { } oldest && _failures.GetValueOrDefault(oldest.Stream) is { IsParked: true, Event.IsResumed: false });

    /// <summary>The oldest parked event, or else the oldest that is being retried.</summary>
    public Failure? Worst => Locked(() => Pending().MinBy(failure => (!failure.IsParked, failure.Event.Recorded.Position.Offset.Value)));

    /// <summary>Adds the next event of the partition, and starts a lane if its stream has none.</summary>
    public void Add(ProjectedEvent projected, CancellationToken stop)
    {
        if (!Locked(() => _waiting.Add(projected)))
            return;
        Interlocked.Increment(ref _running);
        _ = RunAsync(projected, stop);
    }

    /// <summary>Retries all parked events, or skips one that is parked or being retried.</summary>
    /// <param name="skip">The offset of the event to skip; null to retry.</param>
    /// <returns>False if there is no such event.</returns>
    public bool TryResume(JournalOffset? skip)
    {
        lock (_lock)
        {
            var meant = skip is null ? Pending().Where(failure => failure.IsParked).ToList()
                : [.. Pending().Where(f => f.Event.Recorded.Position.Offset == skip).OrderBy(failure => !failure.IsParked).Take(1)];
            meant.ForEach(failure => failure.Event.Resume(skip is not null));
            return meant.Count > 0;
        }
    }

    private async Task RunAsync(ProjectedEvent first, CancellationToken stop)
    {
        try
        {
            await context.Scheduler.YieldAsync().ConfigureAwait(false);
            await HandleAsync(first, hasWaited: false, stop).ConfigureAwait(false);
            while (Finish(first.Recorded.Stream) is { } next)
            {
                await context.Scheduler.YieldAsync().ConfigureAwait(false);
                await HandleAsync(next, hasWaited: true, stop).ConfigureAwait(false);
            }
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The event stays unfinished, and the next owner delivers it again.
        }
        finally
        {
            Interlocked.Decrement(ref _running);
            changed();
        }
    }

    /// <summary>Returns when the event is handled, dead-lettered or skipped.</summary>
    private async ValueTask HandleAsync(ProjectedEvent projected, bool hasWaited, CancellationToken stop)
    {
        for (var delivery = new Delivery(); ; hasWaited = true)
        {
            Failure failure;
            try
            {
                var current = hasWaited ? await context.DecodeAgainAsync(projected, stop).ConfigureAwait(false) : projected;
                await deliverer.DeliverAsync(current, delivery, slots, stop).ConfigureAwait(false);
                return;
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                failure = Fail(projected.Recorded, error);
            }
            var delay = failure.IsParked ? Timeout.InfiniteTimeSpan : context.DelayAfter(failure.Count, deliverer.Policy);
            if (await failure.Event.WaitAsync(delay, stop).ConfigureAwait(false))
                break;
        }
        skipped(projected.Recorded);
    }

    private Failure Fail(RecordedEvent recorded, Exception error)
    {
        Failure failure;
        lock (_lock)
        {
            // An operator's retry starts the count again. A skip that arrived during the attempt applies now.
            _failures[recorded.Stream] = failure =
                _failures.GetValueOrDefault(recorded.Stream) is { } before && (!before.Event.IsResumed || before.Event.IsSkipped)
                    ? new Failure(before.Event, error, before.Count + 1)
                    : new Failure(new FailingEvent(recorded, context.Scheduler, context.Time), error, 1);
        }
        context.Log(failure.IsParked ? ProjectionState.Parked : ProjectionState.Retrying, recorded.Position, error, recorded);
        changed();
        return failure;
    }

    private ProjectedEvent? Finish(StreamId stream)
    {
        ProjectedEvent? next;
        lock (_lock)
        {
            _failures.Remove(stream);
            next = _waiting.Finish(stream);
        }
        changed();
        return next;
    }

    private IEnumerable<Failure> Pending() => _failures.Values.Where(failure => !failure.Event.IsResumed);

    private T Locked<T>(Func<T> read)
    {
        lock (_lock)
            return read();
    }

    /// <summary>Why a stream makes no progress.</summary>
    /// <param name="Event">Its first waiting event.</param>
    /// <param name="Error">The last error.</param>
    /// <param name="Count">The failures in a row.</param>
    internal sealed record Failure(FailingEvent Event, Exception Error, int Count)
    {
        public bool IsParked => Error is PoisonEventException;
    }
}
