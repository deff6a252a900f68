namespace Daybook.Testing.Tests.Lives;

/// <summary>
/// The time of day in a life. Days pass by setting the clock forward to a midnight, so a year costs no more than a day, and no timer of a
/// later day can become due during a step.
/// </summary>
/// <param name="simulated">The scheduler's clock, which measures the time within a day.</param>
internal sealed class Calendar(TimeProvider simulated) : TimeProvider
{
    private long _midnight = simulated.GetTimestamp();

    public int Today { get; private set; }

    /// <summary>A wrong time that the clock shows; null for the right one.</summary>
    public DateTimeOffset? Shown { get; set; }

    public static DateTimeOffset StartOf(int day) => new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero).AddDays(day);

    public override DateTimeOffset GetUtcNow() => Shown ?? StartOf(Today) + simulated.GetElapsedTime(_midnight);

    public void Skip(int days) => (Today, _midnight) = (Today + days, simulated.GetTimestamp());
}
