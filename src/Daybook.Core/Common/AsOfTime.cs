using Daybook.Core.Common;

namespace Daybook;

/// <summary>Converts dates and text to a point in time, for reading aggregates as they were then.</summary>
/// <remarks>The gateway, the tool and the dashboard convert them in the same way.</remarks>
public static class AsOfTime
{
    /// <summary>
    /// Returns the last instant of a date in a time zone (default UTC). Use it to read an aggregate as it was at the end of that day.
    /// </summary>
    /// <param name="date">The day.</param>
    /// <param name="timeZone">Where the day ends; null for UTC.</param>
    /// <returns>A time in UTC.</returns>
    public static DateTimeOffset EndOfDay(DateOnly date, TimeZoneInfo? timeZone = null) => date == DateOnly.MaxValue
        ? DateTimeOffset.MaxValue
        : InUtc(ZoneClock.LastUpTo(timeZone ?? TimeZoneInfo.Utc, date.ToDateTime(TimeOnly.MaxValue).Ticks));

    /// <summary>
    /// Parses a timestamp, such as <c>2026-03-31T17:00:00+02:00</c>, or a date, which means the end of that day. Throws
    /// <c>DaybookException</c> if the text is invalid.
    /// </summary>
    /// <remarks>
    /// It also accepts the form <c>2026-03-31 15:00:00+00</c>. The result does not depend on the machine's time zone or culture.
    /// </remarks>
    /// <param name="text">The date or time.</param>
    /// <param name="timeZone">The zone of a date, or of a time without an offset, such as <c>Europe/Berlin</c>; null for UTC.</param>
    /// <returns>A time in UTC.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the text or the zone is not valid, or the clocks of
    /// that zone skipped the time or showed it twice.</exception>
    public static DateTimeOffset Parse(string text, string? timeZone = null)
    {
        ArgumentNullException.ThrowIfNull(text);
        var zone = ZoneOf(timeZone);
        return TimeText.Read(text) switch
        {
            null => throw Invalid($"'{text}' is not a valid date or time. Use the form 2026-03-31 or 2026-03-31T17:00:00Z."),
            { IsDate: true } date => EndOfDay(DateOnly.FromDateTime(date.Clock), zone),
            { Offset: not null } time => time.Instant.ToUniversalTime(),
            { } local => ZoneClock.InstantsOf(zone, local.Clock.Ticks) is [var only] ? InUtc(only)
                : throw Invalid($"The clocks in {zone.Id} skipped or repeated '{text}'. Add an offset to the time, such as +01:00."),
        };
    }

    private static TimeZoneInfo ZoneOf(string? name) => string.IsNullOrEmpty(name) ? TimeZoneInfo.Utc : TimeZones.Find(name)
        ?? throw Invalid($"'{name}' is not a time zone that this machine knows. Use an IANA name such as Europe/Berlin, or a time " +
            $"with an offset. {TimeZones.Remedy}");

    private static DateTimeOffset InUtc(long ticks) => new(Math.Clamp(ticks, 0, DateTimeOffset.MaxValue.Ticks), TimeSpan.Zero);

    private static DaybookException Invalid(string message) => new(ErrorCode.InvalidArgument, message);
}
