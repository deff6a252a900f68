using System.Globalization;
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
