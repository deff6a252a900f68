using System.Globalization;
using System.Security;

namespace Daybook;

/// <summary>Turns dates and text into the time of a read as of a time, as the gateway, the tool and the dashboard do.</summary>
public static class AsOfTime
{
    private static readonly string[] s_local = ["yyyy-MM-dd'T'HH:mm", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF"];
    private static readonly string[] s_withOffset = [.. s_local.SelectMany(form => new[] { form + "zzz", form + "'Z'" })];

    /// <summary>The last instant of a day, so that a read includes all of that day.</summary>
    /// <param name="date">The day.</param>
    /// <param name="timeZone">Where the day ends; null for UTC.</param>
    /// <returns>A time in UTC.</returns>
    public static DateTimeOffset EndOfDay(DateOnly date, TimeZoneInfo? timeZone = null)
    {
        if (date == DateOnly.MaxValue)
            return DateTimeOffset.MaxValue;
        var (midnight, zone) = (date.AddDays(1).ToDateTime(TimeOnly.MinValue), timeZone ?? TimeZoneInfo.Utc);
        var offset = zone.IsAmbiguousTime(midnight) ? zone.GetAmbiguousTimeOffsets(midnight).Max()
            : zone.GetUtcOffset(zone.IsInvalidTime(midnight) ? midnight.AddHours(-12) : midnight);
        return InUtc(midnight.Ticks - offset.Ticks - 1);
    }

    /// <summary>Reads an ISO 8601 time, such as <c>2026-03-31T17:00:00+02:00</c>, or a date, which means the end of that day.</summary>
    /// <param name="text">The date or time.</param>
    /// <param name="timeZone">The zone of a date, or of a time without an offset, such as <c>Europe/Berlin</c>; null for UTC.</param>
    /// <returns>A time in UTC.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the text or the zone is not valid, or the clocks of
    /// that zone skipped the time or showed it twice.</exception>
    public static DateTimeOffset Parse(string text, string? timeZone = null)
    {
        ArgumentNullException.ThrowIfNull(text);
        var (zone, culture) = (ZoneOf(timeZone), CultureInfo.InvariantCulture);
        var iso = text.Trim().ToUpperInvariant();
        if (DateOnly.TryParseExact(iso, "yyyy-MM-dd", culture, DateTimeStyles.None, out var date))
            return EndOfDay(date, zone);
        if (iso.Length > 10 && iso[10] is ' ' or 'T') // a plus that was not escaped in a URL arrives as a space
            iso = $"{iso[..10]}T{iso[11..].Replace(' ', '+')}";
        if (DateTimeOffset.TryParseExact(iso, s_withOffset, culture, DateTimeStyles.AssumeUniversal, out var time))
            return time.ToUniversalTime();
        if (!DateTime.TryParseExact(iso, s_local, culture, DateTimeStyles.None, out var local))
            throw Invalid($"'{text}' is not a valid date or time. Use the form 2026-03-31 or 2026-03-31T17:00:00Z.");
        return zone.IsInvalidTime(local) || zone.IsAmbiguousTime(local)
            ? throw Invalid($"The clocks in {zone.Id} skipped or repeated '{text}'. Add an offset to the time, such as +01:00.")
            : InUtc(local.Ticks - zone.GetUtcOffset(local).Ticks);
    }

    private static TimeZoneInfo ZoneOf(string? name)
    {
        try
        {
            return string.IsNullOrEmpty(name) ? TimeZoneInfo.Utc : TimeZoneInfo.FindSystemTimeZoneById(name);
        }
        catch (Exception e) when (e is TimeZoneNotFoundException or InvalidTimeZoneException or SecurityException)
        {
            throw Invalid($"'{name}' is not a time zone that this machine knows. Use an IANA name such as Europe/Berlin, or a time " +
                "with an offset.");
        }
    }

    private static DateTimeOffset InUtc(long ticks) => new(Math.Clamp(ticks, 0, DateTimeOffset.MaxValue.Ticks), TimeSpan.Zero);

    private static DaybookException Invalid(string message) => new(ErrorCode.InvalidArgument, message);
}
