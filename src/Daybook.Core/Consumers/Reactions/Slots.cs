using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>Limits the calls of a reaction that are in flight on a partition, and allows one for each stream. First come, first
/// served.</summary>
internal sealed class Slots
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _streams = new(StringComparer.Ordinal);
    private readonly WaitList _waiting;
    private readonly Signal _streamLeft;
    private readonly int _count;
    private int _taken;

    public Slots(int count, Scheduler scheduler) =>
        (_count, _waiting, _streamLeft) = (count, new WaitList(scheduler, _lock), new Signal(scheduler));

    /// <summary>Waits for a slot. Dispose of the result to free it.</summary>
    public async ValueTask<Slot> TakeAsync(string[] streams, CancellationToken cancellationToken)
    {
        // Only the replay of a dead letter can meet another call for its streams.
        await _streamLeft.WaitForAsync(() => TryEnter(streams), cancellationToken).ConfigureAwait(false);
        if (TakeOrQueue() is not { } waiter)
            return new Slot(this, streams);
        try
        {
            using var cancelling = waiter.CancelBy(cancellationToken);
            await waiter.Task.ConfigureAwait(false);
            return new Slot(this, streams);
        }
        catch (OperationCanceledException)
        {
            Leave(streams);
            throw;
        }
    }

    private bool TryEnter(string[] streams)
    {
        lock (_lock)
        {
            if (_streams.Overlaps(streams))
                return false;
            _streams.UnionWith(streams);
            return true;
        }
    }

    /// <returns>Null if a slot was free.</returns>
    private WaitList.Waiter? TakeOrQueue()
    {
        lock (_lock)
        {
            if (_taken == _count)
                return _waiting.Add();
            _taken++;
            return null;
        }
    }

    private void Free(string[] streams)
    {
        lock (_lock)
        {
            if (!_waiting.Release())
                _taken--;
        }
        Leave(streams);
    }

    private void Leave(string[] streams)
    {
        lock (_lock)
            _streams.ExceptWith(streams);
        _streamLeft.Raise();
    }

    internal readonly struct Slot(Slots slots, string[] streams) : IDisposable
    {
        public void Dispose() => slots.Free(streams);
    }
}
