namespace Daybook.Core.Common;

/// <summary>The events table, like PostgreSQL, keeps times to the microsecond, while a journal keeps 100 ns. These two rules make the time
/// of a row find its event.</summary>
internal static class Microseconds
{
    /// <summary>The time for new events. The system's clock is read to the microsecond; any other clock is taken as it is set.</summary>
    public static long Now(TimeProvider clock)
    {
        var ticks = clock.GetUtcNow().UtcTicks;
        return clock == TimeProvider.System ? ticks - ticks % TimeSpan.TicksPerMicrosecond : ticks;
    }

    /// <summary>The last instant that "up to this time" includes. A whole microsecond stands for all of that microsecond.</summary>
    public static DateTimeOffset EndOf(DateTimeOffset time) => time.UtcTicks % TimeSpan.TicksPerMicrosecond == 0
        ? time.ToUniversalTime().AddTicks(TimeSpan.TicksPerMicrosecond - 1)
        : time;
}
