namespace Daybook.Servers;

/// <summary>
/// The machine's clock, which a test can also move forward. Pauses between retries pass by themselves, while a long timeout expires
/// exactly when the test skips over it.
/// </summary>
public sealed class SkippingTime : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly HashSet<SkippingTimer> _pending = [];
    private readonly long _start = System.GetTimestamp();
    private long _skippedTicks;

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    private TimeSpan Skipped => new(Interlocked.Read(ref _skippedTicks));

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + Skipped;

    /// <inheritdoc/>
    public override long GetTimestamp() => _start + (System.GetElapsedTime(_start) + Skipped).Ticks;

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new SkippingTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Moves the clock forward. Timers that become due fire once, on the thread pool.</summary>
    public void Skip(TimeSpan by)
    {
        lock (_lock)
        {
            Interlocked.Add(ref _skippedTicks, by.Ticks);
            foreach (var timer in _pending)
                timer.Arm();
        }
    }

    /// <summary>Skips over every timeout of at most <see cref="Wait.Limit"/>, repeatedly, until a condition holds.</summary>
    public Task SkipUntilAsync(Func<bool> condition, string what) => Wait.UntilAsync(
        () =>
        {
            if (condition())
                return true;
            Skip(2 * Wait.Limit);
            return false;
        },
        what);

    /// <summary>Skips until a call has ended, and throws what it failed with.</summary>
    public async Task SkipUntilAsync(Task call)
    {
        await SkipUntilAsync(() => call.IsCompleted, "the call timed out");
        await call;
    }

    private sealed class SkippingTimer : ITimer
    {
        private readonly SkippingTime _time;
        private readonly ITimer _real;
        private long _due;
        private TimeSpan _period;
        private bool _isDisposed;

        public SkippingTimer(SkippingTime time, TimerCallback callback, object? state)
        {
            _time = time;
            _real = System.CreateTimer(_ => Fire(callback, state), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_time._lock)
            {
                _time._pending.Remove(this);
                if (_isDisposed || dueTime == Timeout.InfiniteTimeSpan)
                    return !_isDisposed;
                (_due, _period) = (_time.GetTimestamp() + dueTime.Ticks, period);
                _time._pending.Add(this);
                Arm();
                return true;
            }
        }

        public void Arm() => _real.Change(new TimeSpan(Math.Max(0, _due - _time.GetTimestamp())), Timeout.InfiniteTimeSpan);

        public void Dispose()
        {
            lock (_time._lock)
            {
                _isDisposed = true;
                _time._pending.Remove(this);
                _real.Dispose();
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Fire(TimerCallback callback, object? state)
        {
            lock (_time._lock)
            {
                if (!_time._pending.Contains(this))
                    return;
                if (_time.GetTimestamp() < _due)
                {
                    Arm(); // the machine's timers count whole milliseconds
                    return;
                }
                Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            }
            callback(state);
        }
    }
}
