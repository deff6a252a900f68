using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>Hands the events of several partitions to one loop, one at a time, and only while the subscriber is sure to hold them
/// (invariant F4).</summary>
internal sealed class Handover(Scheduler scheduler, TimeProvider time)
{
    public static readonly TimeSpan Session = StoredSubscription.Session;

    private readonly Lock _lock = new();
    private readonly List<Run> _ready = [];
    private readonly HashSet<HeldPartition> _offering = []; // reused for each event
    private readonly Signal _changed = new(scheduler);
    private Run? _inHand;
    private HeldPartition[] _ordered = [];
    private DeliveredEvent? _delivery;
    private long _since;
    private long _renewed;
    private long _beatAt;
    private Exception? _failure;

    /// <summary>Whether the event in hand is suspect (<see cref="Run.IsSuspect"/>).</summary>
    public bool IsSuspect { get; private set; }

    /// <summary>The attempt at the event in hand, if that is suspect. The subscriber keeps it in the subscription's record.</summary>
    public AttemptRecord? Attempt { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>How long the loop has been busy with one event.</summary>
    public TimeSpan Busy
    {
        get
        {
            lock (_lock)
                return _inHand is null ? TimeSpan.Zero : time.GetElapsedTime(_since);
        }
    }

    /// <summary>The run whose event the loop has; null between two events.</summary>
    public Run? InHand
    {
        get
        {
            lock (_lock)
                return _inHand;
        }
    }

    private bool IsInSession => time.GetElapsedTime(_renewed) < Session;

    /// <summary>Offers events to the loop. It takes them in turn with those of other partitions, and completes the run.</summary>
    /// <exception cref="OperationCanceledException">The partition is no longer held.</exception>
    public void Offer(Run run)
    {
        lock (_lock)
        {
            run.Held.Lost.ThrowIfCancellationRequested();
            _ready.Add(run);
        }
        _changed.Raise();
    }

    /// <summary>Waits for the next event. The one before must be settled.</summary>
    public ValueTask<DeliveredEvent> NextAsync(BookClosing closing, CancellationToken cancellationToken) =>
        !closing.HasBegun && !cancellationToken.IsCancellationRequested && TryTake()
            ? new(_delivery!)
            : closing.EndsAsync(static (handover, token) => handover.WaitAsync(token), this, cancellationToken);

    /// <summary>Holds back the events of a partition that is to be let go of, or no longer does.</summary>
    /// <returns>Whether they are held back. Those of a partition with an event in hand are not.</returns>
    public bool Pause(HeldPartition held, bool isWanted)
    {
        bool wasPaused, isPaused;
        lock (_lock)
            (wasPaused, isPaused) = (held.IsPaused, held.IsPaused = isWanted && _inHand?.Held != held);
        if (wasPaused && !isPaused)
            _changed.Raise();
        return isPaused;
    }

    /// <summary>Takes back what was offered of a partition that is lost.</summary>
    public void Withdraw(HeldPartition held)
    {
        lock (_lock)
        {
            foreach (var run in _ready.Append(_inHand).Where(run => run?.Held == held))
                run!.TrySetException(new OperationCanceledException(held.Lost));
            _ready.RemoveAll(run => run.Held == held);
        }
    }

    /// <summary>The subscriber lives, as of a moment before it said so.</summary>
    public void Renew(long timestamp)
    {
        lock (_lock)
            _renewed = timestamp;
        _changed.Raise();
    }

    /// <summary>Sets the partitions whose events come in the book's order: all for a sole subscriber, and otherwise none.</summary>
    public void Order(IEnumerable<HeldPartition> held)
    {
        lock (_lock)
            _ordered = [.. held];
    }

    /// <summary>Whether the event in hand is a copy of a notice that the loop gets later, as it has all partitions in order.</summary>
    public bool IsEarlyCopy(int partitions)
    {
        lock (_lock)
            return _ordered.Length == partitions && !_inHand!.IsReplay && EngineEvents.IsEarlyErasure(_delivery!.Stored, partitions);
    }

    /// <summary>Call it when a partition may no longer be in the way of the others.</summary>
    public void Wake() => _changed.Raise();

    /// <summary>Ends the loop.</summary>
    public void Fail(Exception failure)
    {
        lock (_lock)
            _failure ??= failure;
        _changed.Raise();
    }

    /// <summary>The loop is done with the event in hand.</summary>
    public void Settle()
    {
        lock (_lock)
        {
            if (time.GetElapsedTime(_beatAt, _since) >= Session)
            {
                _beatAt = _since;
                _ready.ForEach(waiting => waiting.Held.Heartbeat());
            }
            if (_inHand!.Settle())
                _ready.Add(_inHand);
            (_inHand, Attempt) = (null, null);
        }
    }

    /// <summary>Checks again, after a wait, that the event in hand may be delivered. If not, it is the next to be offered.</summary>
    public bool KeepOrReturn(bool isWanted)
    {
        lock (_lock)
        {
            if (isWanted && IsInSession && !_inHand!.IsSettled)
                return true;
            if (!_inHand!.IsSettled)
                _ready.Insert(0, _inHand);
            (_inHand, Attempt) = (null, null);
            return false;
        }
    }

    /// <summary>Checks that no removal has changed the event in hand. Otherwise its run ends, and is read again.</summary>
    public async ValueTask<bool> MayDeliverAsync(CancellationToken cancellationToken)
    {
        var (run, isValid) = (InHand!, false);
        try
        {
            isValid = await run.Session.MayDeliverAsync(cancellationToken).ConfigureAwait(false);
            if (!isValid)
                run.TrySetResult(null);
        }
        finally
        {
            isValid = KeepOrReturn(isValid);
        }
        return isValid;
    }

    private async ValueTask<DeliveredEvent> WaitAsync(CancellationToken cancellationToken)
    {
        await _changed.WaitForAsync(TryTake, cancellationToken).ConfigureAwait(false);
        return _delivery!;
    }

    /// <returns>The index of the run with the least event; -1 if another partition may still bring an earlier one.</returns>
    private int NextInOrder()
    {
        var (index, place) = (-1, (Number: SequenceNumber.MaxValue, Partition: 0));
        _offering.Clear();
        for (var i = 0; i < _ready.Count; i++)
        {
            _offering.Add(_ready[i].Held);
            if (_ready[i].Place is var next && next.CompareTo(place) < 0)
                (index, place) = (i, next);
        }
        if (index < 0 || _ready[index].Held.IsPaused)
            return -1;
        if (_ready[index].IsReplay || NoneMayPrecede(place.Number))
            return index;
        var greatest = _ready.Max(static run => SequenceNumber.Max(run.Place.Number, run.Last));
        foreach (var held in _ordered) // one round of requests covers all that is on offer
            held.Turn.Want(greatest);
        return -1;
    }

    private bool NoneMayPrecede(SequenceNumber place)
    {
        foreach (var held in _ordered)
        {
            if (!_offering.Contains(held) && !held.Turn.IsPast(place))
                return false;
        }
        return true;
    }

    private bool TryTake()
    {
        lock (_lock)
        {
            if (_failure is not null)
                throw _failure;
            var next = !IsInSession ? -1 : _ordered.Length > 1 ? NextInOrder() : _ready.FindIndex(run => !run.Held.IsPaused);
            if (next < 0)
                return false;
            var run = _ready[next];
            _ready.RemoveAt(next);
            (_inHand, _since) = (run, time.GetTimestamp());
            (_delivery, IsSuspect) = (_inHand.Deliver(), _inHand.IsSuspect());
            return true;
        }
    }
}
