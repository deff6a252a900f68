namespace Daybook.Core.Log;

/// <summary>
/// Tells which commands are past the retention, in Unix milliseconds. A command must be old enough both by the time of day and by the
/// monotonic time that owners have measured. So neither a clock that jumps nor a takeover on a wrong one empties the index.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="retention">For how long commands are remembered.</param>
/// <param name="uptime">The <see cref="CommandIndex.Uptime"/> at the takeover.</param>
internal sealed class RetentionClock(TimeProvider time, TimeSpan retention, long uptime)
{
    /// <summary>The two times may drift apart by this much before the time of day counts as set back.</summary>
    private const long Drift = 60_000;

    /// <summary>The uptime is stored at most this often, unless the index changes anyway.</summary>
    private const long LeastUptimeStep = 60_000;

    private readonly Lock _lock = new();
    private readonly long _began = time.GetUtcNow().ToUnixTimeMilliseconds();
    private readonly long _timestamp = time.GetTimestamp();
    private (JournalOffset End, long Time) _behind;

    public long Retention { get; } = (long)retention.TotalMilliseconds;

    /// <summary>For how long this owner and earlier ones have had the partition, at least.</summary>
    public long Uptime => uptime + Elapsed;

    /// <summary>Commands up to this time look past the retention, but a wrong clock at the takeover makes any command look so.</summary>
    public long Horizon => Retention == 0 ? long.MaxValue : Math.Min(TimeOfDay, Steady) - Retention;

    /// <summary>Commands up to this time are past the retention, whatever the clock showed at the takeover.</summary>
    public long CertainHorizon => Elapsed >= Retention ? Horizon : long.MinValue;

    private long TimeOfDay => time.GetUtcNow().ToUnixTimeMilliseconds();

    private long Steady => _began + Elapsed;

    private long Elapsed => (long)time.GetElapsedTime(_timestamp).TotalMilliseconds;

    /// <summary>Whether the commands of a run may be forgotten.</summary>
    public bool HasOutlived(CommandRun run) => run.Newest <= Horizon && Uptime - run.Uptime >= Retention;

    /// <summary>Whether a restart would lose a notable part of the uptime that runs wait for.</summary>
    public bool ShouldStoreUptime(CommandIndex index) => Uptime - index.Uptime >= Math.Max(Retention / 8, LeastUptimeStep)
        && index.Runs.Any(run => !run.IsExpired && index.Uptime - run.Uptime < Retention);

    /// <summary>The horizon for the records before an index. The commands in it show how far time had come after those.</summary>
    public long HorizonBefore(CommandIndex index) =>
        index.Runs.Count == 0 ? Horizon : Math.Max(CertainHorizon, Math.Min(Horizon, index.Newest - Retention));

    /// <summary>Called after records were stamped, to note if the time of day was behind.</summary>
    /// <param name="next">The offset after them.</param>
    public void Observe(JournalOffset next)
    {
        if (Steady is var steady && TimeOfDay >= steady - Drift)
            return;
        lock (_lock)
            _behind = (next, steady);
    }

    /// <summary>The earliest time that the records from an offset on count as having.</summary>
    /// <param name="from">The offset.</param>
    /// <param name="previous">The time of the newest command before them.</param>
    public long NotBefore(JournalOffset from, long previous)
    {
        lock (_lock)
            return Math.Max(Math.Min(previous, Math.Max(TimeOfDay, Steady)), from < _behind.End ? _behind.Time : 0);
    }
}
