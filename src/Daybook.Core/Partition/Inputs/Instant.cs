namespace Daybook.Core.Partition;

/// <summary>A monotonic time in milliseconds, small enough to cost a request no memory. It wraps around, so it measures up to 24 days.
/// </summary>
internal readonly struct Instant(TimeSpan clock)
{
    private readonly int _milliseconds = unchecked((int)(clock.Ticks / TimeSpan.TicksPerMillisecond));

    public static Instant Now(TimeProvider time) => new(time.GetElapsedTime(0));

    public TimeSpan Since(Instant earlier) => TimeSpan.FromMilliseconds(unchecked(_milliseconds - earlier._milliseconds));
}
