using System.Globalization;
using Cronos;
using Daybook.Memory;

namespace Daybook.Core.Tests.Timers;

public sealed class CalendarScheduleTests
{
    [Theory]
    [InlineData("30 2 * * *", "2027-03-27T12:00+01:00", "03-28 03:00 +02:00, 03-29 02:30 +02:00, 03-30 02:30 +02:00")]
    [InlineData("30 2 * * *", "2027-10-30T12:00+02:00", "10-31 02:30 +02:00, 11-01 02:30 +01:00, 11-02 02:30 +01:00")]
    [InlineData("30 * * * *", "2027-10-31T02:00+02:00", "10-31 02:30 +02:00, 10-31 02:30 +01:00, 10-31 03:30 +01:00")]
    [InlineData("0 0 L * *", "2028-01-31T00:00+01:00", "02-29 00:00 +01:00, 03-31 00:00 +02:00, 04-30 00:00 +02:00")]
    [InlineData("0 0 9 13 * FRI", "2027-01-01T00:00+01:00", "08-13 09:00 +02:00, 10-13 09:00 +02:00, 04-13 09:00 +02:00")]
    [InlineData("@daily", "2027-01-01T23:30+00:00", "01-03 00:00 +01:00, 01-04 00:00 +01:00, 01-05 00:00 +01:00")]
    public void Runs_follow_the_calendar_of_their_zone(string cron, string start, string expected)
    {
        foreach (var missed in Enum.GetValues<MissedRuns>())
        {
            var schedule = new CalendarSchedule(cron, "Europe/Berlin", missed);
            List<DateTimeOffset> runs = [schedule.First(At(Time(start)))];
            while (runs.Count < 3)
                runs.Add(schedule.Next(runs[^1], At(runs[^1].AddMilliseconds(5))));

            Assert.Equal(expected, string.Join(", ", runs.Select(run => run.ToString("MM-dd HH:mm zzz", CultureInfo.InvariantCulture))));
        }
    }

    /// <summary>The clocks of both agree, but Ireland's data has a negative daylight saving in winter.</summary>
    [Theory]
    [InlineData("30 1 * * *"), InlineData("0,30 1 * * *"), InlineData("*/15 * * * *"), InlineData("0 1-2 * * *"), InlineData("@hourly")]
    public void Runs_in_Dublin_are_those_that_Cronos_finds_in_London(string cron)
    {
        var expression = CronExpression.Parse(cron);
        var london = TimeZoneInfo.FindSystemTimeZoneById("Europe/London");
        var starts = from night in new[] { Time("2027-03-27T22:00+00:00"), Time("2027-10-30T22:00+00:00") }
                     from step in Enumerable.Range(0, 60)
                     select night.AddMinutes(5 * step);

        foreach (var start in starts)
            Assert.Equal(expression.GetNextOccurrence(start, london), RunsOf(cron, "Europe/Dublin", start).First());
    }

    [Fact]
    public void Hourly_runs_are_never_early_late_or_repeated_when_any_zone_changes_its_offset()
    {
        var days = Enumerable.Range(0, 2 * 365).Select(day => Time("2027-01-01T00:00+00:00").AddDays(day)).ToList();
        var changes = (from zone in TimeZoneInfo.GetSystemTimeZones()
                       where zone.HasIanaId && zone.Id.Contains('/', StringComparison.Ordinal)
                       from day in days
                       where zone.GetUtcOffset(day) != zone.GetUtcOffset(day.AddDays(1))
                       select (Zone: zone, Day: day)).ToList();

        Assert.All(changes, change =>
        {
            var runs = RunsOf("0 * * * *", change.Zone.Id, change.Day.AddHours(-2)).Take(28).ToList();
            Assert.All(runs, run => Assert.Equal(change.Zone.GetUtcOffset(run), run.Offset));
            Assert.All(runs.Zip(runs.Skip(1)), pair => Assert.InRange((pair.Second - pair.First).TotalMinutes, 15, 90));
        });
        Assert.True(changes.Count > 100 || OperatingSystem.IsWindows(), "The machine has too few time zones.");
    }

    [Theory]
    [InlineData(MissedRuns.RunOnce)]
    [InlineData(MissedRuns.RunAll)]
    public void Owner_whose_clock_is_behind_does_not_repeat_a_run(MissedRuns missed)
    {
        var due = Time("2027-05-01T02:00+00:00");

        Assert.Equal(due.AddDays(1), new CalendarSchedule("0 2 * * *", "UTC", missed).Next(due, At(due.AddSeconds(-3))));
    }

    [Theory]
    [InlineData("", "UTC", "not a valid cron expression")]
    [InlineData("0 2 * *", "UTC", "not a valid cron expression")]
    [InlineData("0 25 * * *", "UTC", "Hours")]
    [InlineData("0 0 2 * * * 2027", "UTC", "not a valid cron expression")]
    [InlineData("H 2 * * *", "UTC", "H is not supported")]
    [InlineData("0 0 30 2 *", "UTC", "matches no future day")]
    [InlineData("0 2 * * *", "Europe/Bonn", "Use an IANA name")]
    [InlineData("0 2 * * *", "America/", "Use an IANA name")]
    [InlineData("0 2 * * *", "W. Europe Standard Time", "Use an IANA name")]
    [InlineData("0 2 * * *", "localtime", "Use an IANA name")]
    [InlineData("0 2 * * *", "", "Use an IANA name")]
    public void Bad_schedule_is_refused_with_its_cause(string cron, string zone, string cause) =>
        AssertRefused(cause, () => new CalendarSchedule(cron, zone, MissedRuns.RunOnce));

    [Fact]
    public void Unset_rule_or_due_time_is_refused()
    {
        AssertRefused("Choose RunOnce or RunAll", () => new CalendarSchedule("@daily", "UTC", default));
        AssertRefused("is not set", () => new CalendarSchedule("@daily", "UTC", MissedRuns.RunAll).Next(default, default));
    }

    [Fact]
    public void Process_without_zone_data_is_told_to_install_it_unless_it_uses_utc()
    {
        AssertRefused("tzdata", () => new CalendarSchedule("@daily", "Europe/Berlin", MissedRuns.RunOnce, None));
        Assert.Equal("@daily in UTC", new CalendarSchedule("@daily", "UTC", MissedRuns.RunOnce, None).ToString());

        static TimeZoneInfo None(string id) => throw new TimeZoneNotFoundException(id);
    }

    [Theory]
    [InlineData(MissedRuns.RunOnce, new[] { 0, 1, 5 })]
    [InlineData(MissedRuns.RunAll, new[] { 0, 1, 2, 3, 4, 5 })]
    public async Task Tenants_timer_follows_its_rule_after_an_outage_that_lost_the_read_models(MissedRuns missed, int[] days)
    {
        var (ledgers, coordinator, clock) = (new MemoryLedgerStore(), new MemoryCoordinator(), new SetClock());
        var first = TillHandlers.Nightly(missed).First(At(clock.GetUtcNow()));
        await using (var before = await OpenAsync())
        {
            await before.ForTenant("north").SendAsync(new OpenTill("a", missed), new CommandId(Guid.NewGuid()));
            await ClosedAsync(before, first, count: 1);
        }
        clock.Set(TimeSpan.FromDays(4.5));
        await using var after = await OpenAsync();
        await ClosedAsync(after, clock.GetUtcNow(), days.Length - 1);

        var closed = await ClosedAsync(after, first.AddDays(5), days.Length);

        Assert.Equal(days.Select(day => first.AddDays(day)), closed);
        Assert.All(closed, due => Assert.Equal(TimeSpan.FromHours(9), due.Offset));

        ValueTask<Book> OpenAsync() => new DaybookBuilder().UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(coordinator))
            .SeparateTenants().AddHandlers(typeof(TillHandlers)).AddTimers().OpenAsync(time: clock);

        async Task<List<DateTimeOffset>> ClosedAsync(Book book, DateTimeOffset now, int count)
        {
            clock.Set(now - clock.GetUtcNow());
            clock.Pass(TimeSpan.FromSeconds(1));
            return await book.ForTenant("north").Streams.SubscribeAsync(cancellationToken: Projections.Runs.Limit)
                .Select(e => e.Deserialize()).OfType<TillClosed>().Select(e => e.Due).Take(count).ToListAsync();
        }
    }

    [Fact]
    public async Task Bad_schedule_in_a_static_field_fails_the_command_with_its_cause()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(MistypedTillHandlers)).AddTimers().OpenAsync();

        var error = await Assert.ThrowsAsync<DaybookException>(
            async () => await book.SendAsync(new OpenTill("a", MissedRuns.RunAll), new CommandId(Guid.NewGuid())));

        Assert.Contains("'Asia/Tokio' is unknown", error.Message, StringComparison.Ordinal);
    }

    private static void AssertRefused(string cause, Func<object> create)
    {
        var error = Assert.Throws<DaybookException>(create);
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<DateTimeOffset> RunsOf(string cron, string zone, DateTimeOffset start)
    {
        var schedule = new CalendarSchedule(cron, zone, MissedRuns.RunAll);
        for (var run = schedule.First(At(start)); ; run = schedule.Next(run, At(run)))
            yield return run;
    }

    private static DateTimeOffset Time(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);

    private static CommandContext At(DateTimeOffset time) => new(default, time.ToUniversalTime(), null);

    public sealed record OpenTill(string Till, MissedRuns Missed);

    public sealed record CloseDay(string Till, DateTimeOffset Due);

    [EventType("till.opened.v1")]
    public sealed record TillOpened(MissedRuns Missed);

    [EventType("till.closed.v1")]
    public sealed record TillClosed(DateTimeOffset Due);

    public sealed record Till(MissedRuns Missed)
    {
        public static Till Create(TillOpened e) => new(e.Missed);

        public Till Apply(TillClosed e) => this;
    }

    public static class TillHandlers
    {
        public static CalendarSchedule Nightly(MissedRuns missed) => new("0 2 * * *", "Asia/Tokyo", missed);

        public static Decision Handle(OpenTill c, Till? till, CommandContext context)
        {
            var first = Nightly(c.Missed).First(context);
            return Decision.Emit(new TillOpened(c.Missed)).Schedule(new CloseDay(c.Till, first), first, "close");
        }

        public static Decision Handle(CloseDay c, Till till, CommandContext context)
        {
            var next = Nightly(till.Missed).Next(c.Due, context);
            return Decision.Emit(new TillClosed(c.Due)).Schedule(c with { Due = next }, next, "close");
        }
    }

    public static class MistypedTillHandlers
    {
        private static readonly CalendarSchedule s_nightly = new("0 2 * * *", "Asia/Tokio", MissedRuns.RunAll);

        public static Decision Handle(OpenTill c, Till? till, CommandContext context) =>
            Decision.Emit(new TillOpened(c.Missed)).Schedule(c, s_nightly.First(context), "open");
    }
}
