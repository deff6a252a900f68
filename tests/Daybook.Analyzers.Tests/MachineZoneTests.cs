namespace Daybook.Analyzers.Tests;

/// <summary>Times that depend on the zone of the machine. Each test compiles once, for all of its expressions.</summary>
public sealed class MachineZoneTests
{
    [Fact]
    public async Task Time_that_depends_on_the_zone_is_found_once()
    {
        (string Statement, string Marked)[] wrong =
        [
            ("at = c.At.Date.AddDays(1)", "c.At.Date.AddDays(1)"),
            ("at = new DateTime(2030, 1, 1)", "new DateTime(2030, 1, 1)"),
            ("at = new DateTimeOffset(day)", "new DateTimeOffset(day)"),
            ("at = maybe ?? c.At", "maybe ?? c.At"),
            ("any = (DateTimeOffset?)maybe", "(DateTimeOffset?)maybe"),
            ("any = c.At > day.Date", "day.Date"),
            ("at = DateOnly.MinValue.ToDateTime(TimeOnly.MinValue)", "DateOnly.MinValue.ToDateTime(TimeOnly.MinValue)"),
            ("var mixed = c.At.UtcDateTime; mixed = day; at = mixed", "mixed"),
            ("at = day.ToUniversalTime()", "day.ToUniversalTime()"),
            ("at = c.At.ToLocalTime()", "c.At.ToLocalTime()"),
            ("at = c.At.LocalDateTime.Date", "c.At.LocalDateTime"),
            ("at = DateTime.SpecifyKind(day, DateTimeKind.Local)", "DateTimeKind.Local"),
            ("any = TimeZoneInfo.Local", "TimeZoneInfo.Local"),
            ("at = TimeZoneInfo.ConvertTimeToUtc(day)", "TimeZoneInfo.ConvertTimeToUtc(day)"),
            ("any = TimeZoneInfo.ConvertTime(day, TimeZoneInfo.Utc)", "TimeZoneInfo.ConvertTime(day, TimeZoneInfo.Utc)"),
            ("at = DateTimeOffset.Parse(c.Account)", "DateTimeOffset.Parse(c.Account)"),
            ("at = DateTimeOffset.Parse(\"2030-01-01\")", "DateTimeOffset.Parse(\"2030-01-01\")"),
            ("any = DateTime.Parse(c.Account)", "DateTime.Parse(c.Account)"),
            ("any = day.ToString(\"HH zzz\")", "day.ToString(\"HH zzz\")"),
        ];
        var code = Code.Of(Handler(wrong.Select(each => each.Statement)));
        Assert.Equal(wrong.Select(each => $"DAYBOOK003: {each.Marked}").Order(), (await code.FindingsAsync()).Order());
        Assert.All(await code.MessagesAsync("DAYBOOK003"),
            message => Assert.Contains("time zone of the machine", message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Time_with_a_stated_zone_is_left_alone() => Assert.Empty(await Code.Of(Handler(
    [
        "at = c.At.UtcDateTime.Date.AddDays(1) + TimeSpan.FromHours(6)",
        "at = new DateTimeOffset(c.At.Date, TimeSpan.Zero)",
        "at = new DateTime(2030, 1, 1, 0, 0, 0, DateTimeKind.Utc)",
        "at = DateTime.SpecifyKind(day, DateTimeKind.Utc)",
        "var utc = c.At.UtcDateTime; utc = utc.AddDays(1); at = utc",
        "at = c.At.ToUniversalTime().ToOffset(TimeSpan.FromHours(2))",
        "at = TimeZoneInfo.ConvertTimeToUtc(day, TimeZoneInfo.Utc)",
        "at = TimeZoneInfo.ConvertTime(c.At, TimeZoneInfo.Utc)",
        "at = DateTimeOffset.Parse(\"2030-01-01T06:00:00+02:00\")",
        "at = DateTimeOffset.Parse(c.Account, null, System.Globalization.DateTimeStyles.AssumeUniversal)",
        "any = DateTime.ParseExact(c.Account, \"yyyy-MM-dd\", null)",
        "any = day.Kind == DateTimeKind.Local || day < c.At.Date",
    ])).FindingsAsync());

    [Fact]
    public async Task Zone_is_found_in_what_a_handler_reaches() => Assert.Equal(
        ["DAYBOOK005: Day", "DAYBOOK005: due.Day", "DAYBOOK005: new DateTime(2030, 1, 1)", "DAYBOOK005: time.Date"],
        (await Code.Of(Code.Accounts + """
            public sealed record Due(DateTime Day)
            {
                public DateTimeOffset At { get; } = Day;
                public static implicit operator DateTimeOffset(Due due) => due.Day;
            }

            public static class Handlers
            {
                private static readonly DateTimeOffset s_launch = new DateTime(2030, 1, 1);
                private static readonly DateTimeOffset s_unused = new DateTime(2031, 1, 1);
                public static Decision Handle(Open c, Account? account) =>
                    Decision.Emit(new Opened(Guid.Empty, Midnight(c.At) < s_launch ? s_launch : new Due(c.At.Date)));
                public static DateTimeOffset Other() => s_unused;
                private static DateTimeOffset Midnight(DateTimeOffset time) => time.Date;
            }
            """).FindingsAsync()).Order(StringComparer.Ordinal));

    private static string Handler(IEnumerable<string> statements) => Code.Accounts + $$"""
        public static class Handlers
        {
            public static Decision Handle(Open c, Account? account)
            {
                var (at, any, day, maybe) = (c.At, new object(), c.At.DateTime, (DateTime?)c.At.DateTime);
                {{string.Join(";\n", statements)}};
                return any is null ? Decision.Nothing : Decision.Emit(new Opened(Guid.Empty, at));
            }
        }
        """;
}
