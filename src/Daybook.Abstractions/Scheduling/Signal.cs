namespace Daybook.Scheduling;

/// <summary>
/// An asynchronous condition variable: tasks wait in <c>WaitForAsync</c>, and recheck their conditions each time <c>Raise</c> is called. It
/// is thread-safe.
/// </summary>
/// <remarks>It holds no value, and raising it does not allocate.</remarks>
public sealed class Signal
{
    private readonly Lock _mutex = new();
    private readonly WaitList _waiting;
    private long _raised;

    /// <summary>Creates a signal, which lets tasks wait asynchronously until a condition becomes true.</summary>
    /// <param name="scheduler">The scheduler that runs the waiters' continuations.</param>
    public Signal(Scheduler scheduler)
    {
        ArgumentNullException.ThrowIfNull(scheduler);
        _waiting = new WaitList(scheduler, _mutex);
    }

    /// <summary>
    /// Wakes all tasks waiting in <c>WaitForAsync</c>, so that they recheck their conditions. Call it after changing the state that they
    /// check.
    /// </summary>
    public void Raise()
    {
        lock (_mutex)
        {
            _raised++;
            for (var waiting = _waiting.Count; waiting > 0; waiting--) // not those who look and wait again meanwhile
                _waiting.Release();
        }
    }

    /// <summary>Waits until a condition is true. It is checked immediately and after each <see cref="Raise"/>.</summary>
    /// <param name="condition">Quick, and safe to call from any thread.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask WaitForAsync(Func<bool> condition, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(condition);
        for (var seen = Interlocked.Read(ref _raised); !condition(); seen = Interlocked.Read(ref _raised))
        {
            if (WaiterAfter(seen) is not { } caller)
                continue;
            using var cancelling = caller.CancelBy(cancellationToken);
            await caller.Task.ConfigureAwait(false);
        }
    }

    /// <returns>Null when it was raised since.</returns>
    private WaitList.Waiter? WaiterAfter(long seen)
    {
        lock (_mutex)
            return _raised == seen ? _waiting.Add() : null;
    }
}
