namespace Daybook.Scheduling;

/// <summary>
/// An asynchronous lock that callers acquire in arrival order. Like a semaphore, it can allow several holders at once. It is thread-safe
/// but not reentrant.
/// </summary>
/// <example><c>using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);</c></example>
public sealed class AsyncLock
{
    private readonly Lock _mutex = new();
    private readonly WaitList _waiting;
    private int _places;

    /// <summary>Negative while there are more holders than places.</summary>
    private int _free;

    /// <summary>Creates an asynchronous lock that up to <paramref name="places"/> callers can hold at once (default 1).</summary>
    /// <param name="scheduler">The scheduler that runs the waiters' continuations.</param>
    /// <param name="places">The maximum number of concurrent holders.</param>
    public AsyncLock(Scheduler scheduler, int places = 1)
    {
        ArgumentNullException.ThrowIfNull(scheduler);
        ArgumentOutOfRangeException.ThrowIfLessThan(places, 1);
        _places = places;
        _free = places;
        _waiting = new WaitList(scheduler, _mutex);
    }

    /// <summary>Whether a caller is waiting for the lock. That may have changed when it returns.</summary>
    internal bool IsWanted => _waiting.Count > 0;

    /// <summary>Waits until the lock is acquired. Dispose the result to release it.</summary>
    /// <returns>An object that releases the lock when disposed.</returns>
    public async ValueTask<IDisposable> EnterAsync(CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        WaitList.Waiter? caller = null;
        lock (_mutex)
        {
            if (_free > 0)
                _free--;
            else
                caller = _waiting.Add();
        }
        if (caller is null)
            return new Turn(this);
        using var cancelling = caller.CancelBy(cancellationToken);
        await caller.Task.ConfigureAwait(false);
        return new Turn(this);
    }

    /// <summary>Changes the maximum number of holders. Those that hold the lock keep it.</summary>
    internal void Resize(int places)
    {
        lock (_mutex)
        {
            _free += places - _places;
            _places = places;
            while (_free > 0 && _waiting.Release())
                _free--;
        }
    }

    private void Leave()
    {
        lock (_mutex)
        {
            if (_free < 0 || !_waiting.Release())
                _free++;
        }
    }

    private sealed class Turn(AsyncLock entered) : IDisposable
    {
        private AsyncLock? _entered = entered;

        public void Dispose() => Interlocked.Exchange(ref _entered, null)?.Leave();
    }
}
