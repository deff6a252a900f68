using System.Diagnostics.CodeAnalysis;
using Daybook.Coordination;
using Daybook.Scheduling;

namespace Daybook.Memory;

/// <summary>One lease: its holder, its queue, and the epoch that it has reached.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The lease belongs to its holder; the queue only points at it.")]
internal sealed class MemoryLeaseQueue(string name, Scheduler scheduler)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Promise<ILease>> _waiting = new();
    private LocalLease? _holder;
    private Epoch _epoch;

    public bool IsHeld => Volatile.Read(ref _holder) is not null;

    public async ValueTask<ILease> AcquireAsync(CancellationToken cancellationToken)
    {
        Promise<ILease> turn;
        lock (_lock)
        {
            if (_holder is null)
                return Grant();
            turn = new Promise<ILease>(scheduler);
            _waiting.AddLast(turn);
        }
        using var cancelling = cancellationToken.UnsafeRegister(_ => Forget(turn, cancellationToken), null);
        return await turn.Task.ConfigureAwait(false);
    }

    public void Expire(bool tellHolder)
    {
        if (_holder is not { } holder)
            return;
        if (tellHolder)
            holder.Lose();
        Release(holder);
    }

    public void Release(LocalLease lease)
    {
        lock (_lock)
        {
            if (_holder != lease)
                return;
            _holder = null;
            if (_waiting.First is not { } next)
                return;
            _waiting.Remove(next);
            next.Value.TrySetResult(Grant());
        }
    }

    private LocalLease Grant() => _holder = new LocalLease(name, _epoch = _epoch.Next, Release);

    private void Forget(Promise<ILease> turn, CancellationToken cancellationToken)
    {
        lock (_lock)
            if (_waiting.Remove(turn))
                turn.TrySetException(new OperationCanceledException(cancellationToken));
    }
}
