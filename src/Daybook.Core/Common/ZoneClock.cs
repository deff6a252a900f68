namespace Daybook.Core.Common;

/// <summary>
/// Finds the instants at which the clocks of a zone showed a time; all are ticks. It asks the zone only for the offsets of instants,
/// because <see cref="TimeZoneInfo"/> misjudges skipped and repeated local times where a zone's standard offset has changed.
/// </summary>
internal static class ZoneClock
{
    /// <summary>More than any offset.</summary>
    private const int Hours = 16;

    /// <returns>None if the clocks skipped the time, and two if they repeated it. Earliest first.</returns>
    public static List<long> InstantsOf(TimeZoneInfo zone, long local) =>
    [
        .. Enumerable.Range(-Hours, 2 * Hours + 1).Select(hour => local - OffsetAt(zone, local + hour * TimeSpan.TicksPerHour))
            .Distinct().Where(instant => instant + OffsetAt(zone, instant) == local).Order(),
    ];

    /// <summary>The last instant at which the clocks showed a time or an earlier one.</summary>
    public static long LastUpTo(TimeZoneInfo zone, long local)
    {
        if (InstantsOf(zone, local) is [.., var last])
            return last;
        var (before, after) = (local - Hours * TimeSpan.TicksPerHour, local + Hours * TimeSpan.TicksPerHour);
        while (after - before > 1)
        {
            var middle = before + (after - before) / 2;
            (before, after) = middle + OffsetAt(zone, middle) <= local ? (middle, after) : (before, middle);
        }
        return before;
    }

    /// <summary>Offsets change at whole seconds, and .NET's rules are not exact within the last one.</summary>
    private static long OffsetAt(TimeZoneInfo zone, long instant)
    {
        var ticks = Math.Clamp(instant, 0, DateTime.MaxValue.Ticks);
        return zone.GetUtcOffset(new DateTime(ticks - ticks % TimeSpan.TicksPerSecond, DateTimeKind.Utc)).Ticks;
    }
}
