using System.Diagnostics;
using System.Runtime;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>Measures the CPU time of the simulation's thread, without garbage collection, compilation and preemption.</summary>
internal sealed class CpuStopwatch
{
    /// <summary>A shorter lap is taken from the wall clock alone, because asking the system costs more than most work items do.</summary>
    private static readonly TimeSpan s_long = TimeSpan.FromMicroseconds(100);

    private long _lastAt = Stopwatch.GetTimestamp();
    private TimeSpan _shortLaps;
    private TimeSpan _paused = Paused;
    private TimeSpan _used = Environment.CpuUsage.TotalTime;

    private static TimeSpan Paused => GC.GetTotalPauseDuration() + JitInfo.GetCompilationTime(currentThread: true);

    /// <summary>The time since the last call.</summary>
    public TimeSpan Lap()
    {
        var now = Stopwatch.GetTimestamp();
        var lap = Stopwatch.GetElapsedTime(_lastAt, now);
        _lastAt = now;
        if (lap >= s_long)
            return Corrected(lap);
        _shortLaps += lap;
        return lap;
    }

    private TimeSpan Corrected(TimeSpan lap)
    {
        var paused = Paused;
        var used = Environment.CpuUsage.TotalTime;
        var running = Math.Min(lap.Ticks, (used - _used - _shortLaps).Ticks);
        var working = running - (paused - _paused).Ticks;
        _paused = paused;
        _used = used;
        _shortLaps = TimeSpan.Zero;
        return TimeSpan.FromTicks(Math.Max(working, 0));
    }
}
