using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>Limits the calls of a reaction that are in flight on a partition, and allows one for each stream. First come, first
/// served.</summary>
internal sealed class Slots
{
    private readonly Lock _lock = new();
    private readonly HashSet<StreamId> _streams = [];
    private readonly WaitList _waiting;
    private readonly Signal _streamLeft;
    private int _taken;

    public Slots(int count, Scheduler scheduler) =>
        (Count, _waiting, _streamLeft) = (count, new WaitList(scheduler, _lock), new Signal(scheduler));

    public int Count { get; }

    /// <summary>Waits for a slot. Dispose of the result to free it.</summary>
    public async ValueTask<Slot> TakeAsync(StreamId stream, CancellationToken cancellationToken)
    {
        // Only the replay of a dead letter can meet another call for its stream.
        await _streamLeft.WaitForAsync(() => TryEnter(stream), cancellationToken).ConfigureAwait(false);
        if (TakeOrQueue() is not { } waiter)
            return new Slot(this, stream);
        try
        {
            using var cancelling = waiter.CancelBy(cancellationToken);
            await waiter.Task.ConfigureAwait(false);
            return new Slot(this, stream);
        }
        catch (OperationCanceledException)
        {
            Leave(stream);
            throw;
        }
    }

    private bool TryEnter(StreamId stream)
    {
        lock (_lock)
            return _streams.Add(stream);
    }

    /// <returns>Null if a slot was free.</returns>
    private WaitList.Waiter? TakeOrQueue()
    {
        lock (_lock)
        {
            if (_taken == Count)
                return _waiting.Add();
            _taken++;
            return null;
        }
    }

    private void Free(StreamId stream)
    {
        lock (_lock)
        {
            if (!_waiting.Release())
                _taken--;
        }
        Leave(stream);
    }

    private void Leave(StreamId stream)
    {
        lock (_lock)
            _streams.Remove(stream);
        _streamLeft.Raise();
    }

    internal readonly struct Slot(Slots slots, StreamId stream) : IDisposable
    {
        public void Dispose() => slots.Free(stream);
    }
}
