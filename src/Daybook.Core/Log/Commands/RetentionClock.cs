namespace Daybook.Core.Log;

/// <summary>
/// Tells which commands are past the retention, in Unix milliseconds. It compares the time of day with the monotonic time since the
/// takeover, and takes whichever keeps commands longer. So a clock that jumps does not empty the index.
/// </summary>
internal sealed class RetentionClock(TimeProvider time, TimeSpan retention)
{
    /// <summary>The two times may drift apart by this much before the time of day counts as set back.</summary>
    private const long Drift = 60_000;

    private readonly Lock _lock = new();
    private readonly long _began = time.GetUtcNow().ToUnixTimeMilliseconds();
    private readonly long _timestamp = time.GetTimestamp();
    private (JournalOffset End, long Time) _behind;

    public long Retention { get; } = (long)retention.TotalMilliseconds;

    /// <summary>Commands up to this time may be forgotten.</summary>
    public long Horizon => Retention == 0 ? long.MaxValue : Math.Min(TimeOfDay, Steady) - Retention;

    private long TimeOfDay => time.GetUtcNow().ToUnixTimeMilliseconds();

    private long Steady => _began + (long)time.GetElapsedTime(_timestamp).TotalMilliseconds;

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
