namespace Daybook.Dashboard.Tests;

/// <summary>Every combination of the ways to write a date, a time and an offset, each with the instant that it means.</summary>
internal static class TimeForms
{
    private static readonly DateTimeOffset s_day = new(2031, 3, 5, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan s_minute = new(17, 4, 0), s_second = new(17, 4, 9);

    private static readonly string[] s_dates =
    [
        "2031-03-05T", "2031-03-05t", "2031-03-05 ", "2031-3-5 ", "2031/03/05 ", "20310305T", "Wed, 05 Mar 2031 ", "March 5, 2031 ",
    ];

    private static readonly (string Text, TimeSpan Time)[] s_times =
    [
        ("17:04", s_minute), ("17:04:09", s_second), ("7:04:09", new(7, 4, 9)), ("5:04 PM", s_minute), ("24:00:00", TimeSpan.FromDays(1)),
        ("17:04:09.5", s_second + new TimeSpan(5_000_000)), ("17:04:09,123456", s_second + new TimeSpan(1_234_560)),
        ("17:04:09.123456789", s_second + new TimeSpan(1_234_567)), ("23:59:60", TimeSpan.FromDays(1) - new TimeSpan(1)),
    ];

    private static readonly (string Text, int Minutes)[] s_offsets =
    [
        ("", 0), ("Z", 0), ("z", 0), (" UTC", 0), (" GMT", 0), ("+00", 0), ("+01", 60), ("+0100", 60), ("+05:45", 345), ("-0330", -210),
        ("\u221204:00", -240), (" 02:00", 120), (" +0200", 120), (" +0200 CEST", 120), (" GMT+0100 (Central European Time)", 60),
        ("+01:00[Europe/Berlin]", 60), (" UTC-8", -480),
    ];

    public static IReadOnlyList<(string Text, DateTimeOffset Instant)> All { get; } =
    [
        .. from date in s_dates
           from time in s_times
           from offset in s_offsets
           select (date + time.Text + offset.Text, s_day + time.Time - TimeSpan.FromMinutes(offset.Minutes)),
        ("20310305T170409Z", s_day + s_second), (" 2031-03-05 17:04:09+00:53:28 ", s_day + s_second - new TimeSpan(0, 53, 28)),
    ];

    /// <summary>Enough of them to have each date, time and offset, for entry points that are slow.</summary>
    public static IEnumerable<(string Text, DateTimeOffset Instant)> Some => All.Where((_, index) => index % 35 == 0);

    /// <summary>Texts that name no instant.</summary>
    public static string[] Invalid { get; } =
    [
        "soon", "2031-02-30T17:04Z", "2031-03-05T25:00Z", "2031-03-05T24:00:01Z", "2031-03-05T17:60Z", "2031-03-05T17:04+15:00",
        "2031-03-05 17:04 CET", "1930496649", "9999-12-31T23:59:59-01:00", "٢٠٣١-03-05T17:04Z",
    ];
}
