namespace Daybook.Scheduling;

/// <summary>Exponential back-off: a delay that doubles with each consecutive failure, up to a limit. The caller counts the
/// failures.</summary>
/// <param name="first">The delay after the first failure.</param>
/// <param name="longest">The limit.</param>
internal readonly struct Backoff(TimeSpan first, TimeSpan longest)
{
    /// <summary>For a caller that gives up after a few attempts, and so needs no limit.</summary>
    public Backoff(TimeSpan first) : this(first, TimeSpan.MaxValue)
    {
    }

    /// <summary>The delay after a number of consecutive failures, counted from one.</summary>
    public TimeSpan After(int failures)
    {
        var doublings = Math.Clamp(failures, 1, 64) - 1;
        return first.Ticks <= longest.Ticks >> doublings ? TimeSpan.FromTicks(first.Ticks << doublings) : longest;
    }

    /// <summary>Between half of that delay and all of it, so that clients do not retry in step.</summary>
    /// <param name="failures">The number of consecutive failures.</param>
    /// <param name="jitter">A random number from 0 to 1.</param>
    public TimeSpan After(int failures, double jitter) => TimeSpan.FromTicks((long)(After(failures).Ticks * (0.5 + jitter / 2)));
}
