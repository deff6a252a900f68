using System.Runtime.InteropServices;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>Bounds the requests under way: beyond the limit they are refused immediately instead of piling up.
/// Lets them end before the book does.</summary>
internal sealed class AdmissionLimit(int limit, Scheduler scheduler, TimeProvider time)
{
    private readonly Promise<bool> _empty = new(scheduler);
    private Counter _inside;
    private volatile bool _closed;

    public int Count => Volatile.Read(ref _inside.Value);

    /// <summary>Whether no request is in flight.</summary>
    public bool IsEmpty => Volatile.Read(ref _inside.Value) == 0;

    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>, or <see cref="ErrorCode.Closed"/>.</exception>
    public void Enter()
    {
        if (Interlocked.Increment(ref _inside.Value) <= limit && !_closed)
            return;
        Leave();
        throw _closed
            ? new DaybookException(ErrorCode.Closed, "The book is closing; nothing was written.")
            : new DaybookException(ErrorCode.Overloaded,
                $"More than {limit} requests are in flight (option {nameof(DaybookOptions.MaxRequestsInFlight)}); nothing was written.");
    }

    public void Leave()
    {
        if (Interlocked.Decrement(ref _inside.Value) == 0 && _closed)
            _empty.TrySetResult(true);
    }

    /// <summary>Refuses further requests and waits for those under way, for so long at most.</summary>
    public async Task DrainAsync(TimeSpan atMost)
    {
        _closed = true;
        Interlocked.MemoryBarrier(); // a request that leaves after this look sees that it is closed
        if (Volatile.Read(ref _inside.Value) > 0)
            await ((Task)_empty.Task).WaitAsync(atMost, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Alone on its cache line: every request changes it, and all threads read what lies around it.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 128)]
    private struct Counter
    {
        [FieldOffset(64)]
        public int Value;
    }
}
