using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>Limits the calls of a reaction that are in flight on a partition. First come, first served.</summary>
internal sealed class Slots
{
    private readonly Lock _lock = new();
    private readonly WaitList _waiting;
    private int _taken;

    public Slots(int count, Scheduler scheduler) => (Count, _waiting) = (count, new WaitList(scheduler, _lock));

    public int Count { get; }

    /// <summary>Waits for a slot. Dispose of the result to free it.</summary>
    public async ValueTask<Slot> TakeAsync(CancellationToken cancellationToken)
    {
        WaitList.Waiter waiter;
        lock (_lock)
        {
            if (_taken < Count)
            {
                _taken++;
                return new Slot(this);
            }
            waiter = _waiting.Add();
        }
        using var cancelling = waiter.CancelBy(cancellationToken);
        await waiter.Task.ConfigureAwait(false);
        return new Slot(this);
    }

    private void Free()
    {
        lock (_lock)
        {
            if (!_waiting.Release())
                _taken--;
        }
    }

    internal readonly struct Slot(Slots slots) : IDisposable
    {
        public void Dispose() => slots.Free();
    }
}
