namespace Daybook.Core.Log;

/// <summary>
/// Tells which commands are past the retention, in Unix milliseconds. It compares the time of day with the monotonic time since the
/// takeover, and takes whichever keeps commands longer. So a clock that jumps does not empty the index.
/// </summary>
internal sealed class RetentionClock(TimeProvider time, TimeSpan retention)
{
    private readonly long _began = time.GetUtcNow().ToUnixTimeMilliseconds();
    private readonly long _timestamp = time.GetTimestamp();

    public long Retention { get; } = (long)retention.TotalMilliseconds;

    /// <summary>Commands up to this time may be forgotten.</summary>
    public long Horizon => Retention == 0 ? long.MaxValue : Math.Min(TimeOfDay, Steady) - Retention;

    /// <summary>The later of the two times.</summary>
    public long Latest => Math.Max(TimeOfDay, Steady);

    private long TimeOfDay => time.GetUtcNow().ToUnixTimeMilliseconds();

    private long Steady => _began + (long)time.GetElapsedTime(_timestamp).TotalMilliseconds;
}
