using System.Globalization;

namespace Daybook.Core.Tests.AsOf;

/// <summary>Dates and local times around every change of the clocks in every zone that the machine knows.</summary>
public sealed class TimeZoneTests
{
    private static readonly Lazy<List<(TimeZoneInfo Zone, DateTimeOffset At)>> s_changes =
        new(() => [.. TimeZoneInfo.GetSystemTimeZones().SelectMany(zone => ChangesIn(zone).Select(at => (zone, at)))]);

    [Fact]
    public void Day_ends_at_its_last_instant() => Assert.Empty(WrongEnds(AsOfTime.EndOfDay).Take(10));

    [Fact]
    public void Check_finds_a_day_that_ends_by_the_offset_of_its_noon() => Assert.NotEmpty(WrongEnds((day, zone) =>
        new DateTimeOffset(day, TimeOnly.MaxValue, zone.GetUtcOffset(day.ToDateTime(new TimeOnly(12, 0))))).Take(1));

    [Fact]
    public void Local_time_is_its_instant_unless_the_clocks_skipped_or_repeated_it()
    {
        Assert.True(s_changes.Value.Count > 1000, "The machine has no time zone data.");
        foreach (var (zone, at) in s_changes.Value.Where((_, index) => index % Tier.Size(7, soak: 1) == 0))
        {
            var (before, after) = (zone.GetUtcOffset(at.AddSeconds(-1)), zone.GetUtcOffset(at));
            var (first, end) = (at.UtcDateTime + (before < after ? before : after), at.UtcDateTime + (before < after ? after : before));
            Assert.Equal((zone.Id, first.AddSeconds(-1) - before), (zone.Id, Parse(first.AddSeconds(-1), zone).UtcDateTime));
            Assert.Equal((zone.Id, end - after), (zone.Id, Parse(end, zone).UtcDateTime));
            Assert.Throws<DaybookException>(() => Parse(first, zone));
            Assert.Throws<DaybookException>(() => Parse(end.AddSeconds(-1), zone));
        }
    }

    private static DateTimeOffset Parse(DateTime local, TimeZoneInfo zone) =>
        AsOfTime.Parse(local.ToString("s", CultureInfo.InvariantCulture), zone.Id);

    /// <summary>The last second before the end must be in the day or before it, and none after the end may be.</summary>
    private static IEnumerable<string> WrongEnds(Func<DateOnly, TimeZoneInfo, DateTimeOffset> endOf) =>
        from change in s_changes.Value
        from days in new[] { -1, 0, 1 }
        let day = DayAt(change.At, change.Zone).AddDays(days)
        let next = endOf(day, change.Zone).AddTicks(1)
        where next.Ticks % TimeSpan.TicksPerSecond != 0 || DayAt(next.AddSeconds(-1), change.Zone) > day
            || DayAt(next, change.Zone) <= day || (change.At > next && DayAt(change.At, change.Zone) <= day)
        select $"{day:O} in {change.Zone.Id} ends before {next:O}";

    private static DateOnly DayAt(DateTimeOffset instant, TimeZoneInfo zone) =>
        DateOnly.FromDateTime(instant.UtcDateTime + zone.GetUtcOffset(instant));

    /// <summary>The first second of each new offset. The usual run misses those that are undone within a month.</summary>
    private static IEnumerable<DateTimeOffset> ChangesIn(TimeZoneInfo zone)
    {
        var step = Tier.Size(30, soak: 1) * TimeSpan.SecondsPerDay;
        for (var from = YearStart(Tier.Size(1970, soak: 1900)); from < YearStart(2040); from += step)
        {
            var (before, after, offset) = (from, from + step, OffsetAt(from));
            if (offset == OffsetAt(after))
                continue;
            while (after - before > 1 && before + (after - before) / 2 is var middle)
                (before, after) = OffsetAt(middle) == offset ? (middle, after) : (before, middle);
            yield return DateTimeOffset.FromUnixTimeSeconds(after);
        }

        TimeSpan OffsetAt(long second) => zone.GetUtcOffset(DateTimeOffset.FromUnixTimeSeconds(second));

        static long YearStart(int year) => new DateTimeOffset(year, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeSeconds();
    }
}
