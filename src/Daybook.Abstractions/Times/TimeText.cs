using System.Globalization;
using System.Text.RegularExpressions;

namespace Daybook;

/// <summary>
/// A date or time that a person or another program wrote. Every part of Daybook reads such text here, and the result never depends on the
/// machine's zone or culture. The forms are listed in docs/build/as-of.md.
/// </summary>
/// <param name="Clock">The date and time as written; midnight for a date alone. Digits beyond 100 ns are dropped.</param>
/// <param name="Offset">The offset from UTC; null if the text has none.</param>
/// <param name="IsDate">Whether the text is a date alone.</param>
internal readonly partial record struct TimeText(DateTime Clock, TimeSpan? Offset, bool IsDate)
{
    private const string Months = "jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec";
    private const string MonthName = $"(?<name>{Months})(?:uary|ruary|ch|il|e|y|ust|t|tember|ober|ember)?";
    private const string Weekday = "(?:(?:mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?,? )?";

    private const string Date = "(?:(?<y>[0-9]{4})(?<mark>[-/.])(?<m>[0-9]{1,2})\\k<mark>(?<d>[0-9]{1,2})" +
        "|(?<y>[0-9]{4})(?<m>[0-9]{2})(?<d>[0-9]{2})" +
        $"|{Weekday}(?:(?<d>[0-9]{{1,2}})[ -]{MonthName}[ -]|{MonthName} (?<d>[0-9]{{1,2}}),? )(?<y>[0-9]{{4}}))";

    private const string Fraction = "(?:[.,](?<f>[0-9]+))?";

    private const string Time = "(?:(?:t|,? +)(?<h>[0-9]{1,2}):(?<n>[0-9]{2})(?::(?<s>[0-9]{2})" + Fraction + ")?(?:\\s?(?<half>[ap])m)?" +
        "|t(?<h>[0-9]{2})(?<n>[0-9]{2})(?:(?<s>[0-9]{2})" + Fraction + ")?)";

    // A space stands for a plus that was not escaped in a URL. Go, JavaScript and Java add the zone's name, which the offset overrides.
    private const string Zone = "(?: *(?<utc>z|utc|gmt)| *(?:utc|gmt)?(?:(?<minus>[-\\u2212])|\\+| (?=[0-9]{2}))" +
        "(?:(?<oh>[0-9]{2})(?<om>[0-9]{2})|(?<oh>[0-9]{1,2})(?::(?<om>[0-9]{2})(?::(?<os>[0-9]{2}))?)?)" +
        "(?: (?![ap]m)[a-z]{3,5}| \\([^()]+\\))?)(?:\\[[^\\[\\]]+\\])?";

    private const int MostCharacters = 200;
    private static readonly TimeSpan s_largestOffset = TimeSpan.FromHours(14);

    /// <summary>The instant. A time without an offset is UTC, and a date alone is its start.</summary>
    public DateTimeOffset Instant => Offset is { } offset && offset.Ticks % TimeSpan.TicksPerMinute == 0
        ? new(Clock, offset)
        : new(Clock - Offset.GetValueOrDefault(), TimeSpan.Zero);

    /// <summary>Reads the forms that have only one meaning.</summary>
    /// <returns>Null for any other text.</returns>
    public static TimeText? Read(string? text)
    {
        if (text is not { Length: <= MostCharacters } || Form().Match(text.Trim()) is not { Success: true, Groups: var parts }
            || DayOf(parts) is not { } day || TimeOf(parts) is not { } time)
            return null;
        var (clock, offset) = (day.Ticks + time.Ticks, OffsetOf(parts));
        var isValid = Number(parts["om"]) < 60 && Number(parts["os"]) < 60 && offset.GetValueOrDefault().Duration() <= s_largestOffset;
        return isValid && IsInRange(clock) && IsInRange(clock - offset.GetValueOrDefault().Ticks)
            ? new(new DateTime(clock, DateTimeKind.Unspecified), offset, IsDate: !parts["h"].Success)
            : null;
    }

    /// <summary>Also reads the forms of .NET's invariant culture, such as <c>03/04/2026</c> with the month first. Only for the inputs
    /// that took them in earlier releases.</summary>
    public static DateTimeOffset? ReadLoosely(string? text) => Read(text)?.Instant
        ?? (DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null);

    private static DateTime? DayOf(GroupCollection parts)
    {
        var (year, day) = (Number(parts["y"]), Number(parts["d"]));
        var month = parts["name"].Success
            ? Months.AsSpan().IndexOf(parts["name"].ValueSpan, StringComparison.OrdinalIgnoreCase) / "jan|".Length + 1
            : Number(parts["m"]);
        return year >= 1 && month is >= 1 and <= 12 && day >= 1 && day <= DateTime.DaysInMonth(year, month)
            ? new DateTime(year, month, day, 0, 0, 0, DateTimeKind.Unspecified)
            : null;
    }

    /// <summary>24:00 is the next midnight, and a leap second is the last instant of its minute.</summary>
    private static TimeSpan? TimeOf(GroupCollection parts)
    {
        var (hour, minute, second) = (Number(parts["h"]), Number(parts["n"]), Number(parts["s"]));
        if (parts["half"].Success)
            hour = hour is < 1 or > 12 ? int.MaxValue : hour % 12 + (parts["half"].ValueSpan is "p" or "P" ? 12 : 0);
        if (hour > 24 || minute > 59 || second > 60)
            return null;
        var fraction = long.Parse(parts["f"].Value.PadRight(7, '0').AsSpan(0, 7), CultureInfo.InvariantCulture);
        var time = new TimeSpan(hour, minute, second) + TimeSpan.FromTicks(second == 60 ? -1 : fraction);
        return time <= TimeSpan.FromDays(1) ? time : null;
    }

    private static TimeSpan? OffsetOf(GroupCollection parts)
    {
        var size = new TimeSpan(Number(parts["oh"]), Number(parts["om"]), Number(parts["os"]));
        return parts["minus"].Success ? -size : parts["oh"].Success || parts["utc"].Success ? size : null;
    }

    private static int Number(Group digits) => digits.Success ? int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : 0;

    private static bool IsInRange(long ticks) => ticks >= 0 && ticks <= DateTime.MaxValue.Ticks;

    [GeneratedRegex($"\\A{Date}(?:{Time}(?:{Zone})?)?\\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Form();
}
