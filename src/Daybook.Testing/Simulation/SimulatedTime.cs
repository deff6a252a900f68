using Daybook.Scheduling;

namespace Daybook.Testing.Simulation;

/// <summary>A clock that moves only when the simulation does. A timer that is due becomes work of the scheduler.</summary>
internal sealed class SimulatedTime(Scheduler scheduler, SimulatedThread thread) : TimeProvider
{
    private readonly PriorityQueue<Due, (long Time, long Order)> _timers = new();
    private long _now = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero).UtcTicks;
    private readonly Scheduler _scheduler = scheduler;
    private long _order;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override DateTimeOffset GetUtcNow() => new(GetTimestamp(), TimeSpan.Zero);

    public override long GetTimestamp()
    {
        thread.IsCurrent();
        return _now;
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    public void Advance(TimeSpan time) => AdvanceTo(_now + time.Ticks);

    /// <returns>False when no timer is set.</returns>
    public bool AdvanceToNextTimer()
    {
        while (_timers.TryPeek(out var next, out var due))
        {
            if (next.IsValid)
            {
                AdvanceTo(Math.Max(due.Time, _now));
                return true;
            }
            _timers.Dequeue();
        }
        return false;
    }

    private void AdvanceTo(long time)
    {
        _now = time;
        while (_timers.TryPeek(out var next, out var due) && due.Time <= time)
        {
            _timers.Dequeue();
            if (next.IsValid)
                next.Timer.Fire(due.Time);
        }
    }

    private void Add(Due due, long time)
    {
        if (thread.IsCurrent())
            _timers.Enqueue(due, (time, _order++));
    }

    /// <summary>One setting of a timer; a later one makes it void.</summary>
    private readonly record struct Due(Timer Timer, int Setting)
    {
        public bool IsValid => Timer.Setting == Setting;
    }

    private sealed class Timer(SimulatedTime time, TimerCallback callback, object? state) : ITimer, IThreadPoolWorkItem
    {
        private TimeSpan _period;

        public int Setting { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _period = period;
            Setting++;
            if (dueTime != Timeout.InfiniteTimeSpan)
                time.Add(new Due(this, Setting), time._now + dueTime.Ticks);
            return true;
        }

        public void Fire(long due)
        {
            time._scheduler.Queue(this);
            if (_period > TimeSpan.Zero)
                time.Add(new Due(this, Setting), due + _period.Ticks);
        }

        public void Execute() => callback(state);

        public void Dispose() => Setting++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
