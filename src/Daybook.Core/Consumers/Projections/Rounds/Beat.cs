using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>A tick at each multiple of a period that somebody has asked for. No timer runs otherwise. Safe for many threads.</summary>
/// <param name="period">The time between ticks.</param>
/// <param name="scheduler">Runs the ticks.</param>
/// <param name="time">The clock.</param>
/// <param name="ticked">Called after each tick.</param>
internal sealed class Beat(TimeSpan period, Scheduler scheduler, TimeProvider time, Action ticked)
{
    /// <summary>Timers count whole milliseconds, and must not fire before the period is over.</summary>
    private static readonly TimeSpan s_rounding = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();
    private readonly long _began = time.GetTimestamp();
    private long _requested;
    private long _ticked;

    /// <summary>How many periods have passed.</summary>
    public long Periods => time.GetElapsedTime(_began).Ticks / period.Ticks;

    /// <returns>The number of the next tick, from 1.</returns>
    [Unsupervised("It is only a delay, which runners wait for.")]
    public long Request()
    {
        long tick;
        lock (_lock)
        {
            if (_requested > _ticked)
                return _requested;
            tick = ++_requested;
        }
        _ = TickAsync(tick);
        return tick;
    }

    public bool HasTicked(long tick) => Volatile.Read(ref _ticked) >= tick;

    private async Task TickAsync(long tick)
    {
        var elapsed = TimeSpan.FromTicks(time.GetElapsedTime(_began).Ticks % period.Ticks);
        await scheduler.DelayAsync(period - elapsed + s_rounding, time).ConfigureAwait(false);
        lock (_lock)
            Volatile.Write(ref _ticked, tick);
        ticked();
    }
}
