using Daybook.Memory;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Subjects;

namespace Daybook.Postgres.Tests.Timers;

/// <summary>A timer's command is stored as jsonb. These have their members in its order, so only its white space differs.</summary>
[Collection(SharedPostgresCollection.Name)]
[Integration]
public sealed class TimerBodyTests(SharedPostgres postgres)
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();
    private readonly MemorySubjectKeyStore _keys = new();
    private readonly LogLines _log = new();

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(typeof(Plain))]
    [InlineData(typeof(Personal))]
    public async Task Timer_keeps_its_newer_member_through_a_rollback(Type release)
    {
        var database = await postgres.DatabaseAsync();
        await (await OpenAsync(database, typeof(First), hoursLater: 0)).DisposeAsync();
        await using (var next = await OpenAsync(database, release, hoursLater: 0))
            await next.SendAsync(new Place("o"), new CommandId(Guid.NewGuid()));

        await using (var old = await OpenAsync(database, typeof(First), hoursLater: 2))
        {
            await Wait.UntilAsync(async () => IsRefused() || await CouponAsync(old) is not null, "the timer is due");
            Assert.Null(await CouponAsync(old));
        }

        await using var again = await OpenAsync(database, release, hoursLater: 3);
        await Wait.UntilAsync(async () => await CouponAsync(again) is not null, "the timer has fired");
        Assert.Equal("spring", await CouponAsync(again));

        bool IsRefused() => _log.Lines.Any(line => line.Contains("'springCoupon'", StringComparison.Ordinal));
    }

    private static async Task<string?> CouponAsync(Book book) => (await book.ReadAsync<Order>("o")).State?.Coupon;

    private static Decision Placing(object confirmation, CommandContext context) =>
        Decision.Emit(new Noted(null)).Schedule(confirmation, context.Time.AddHours(1), "grace");

    private async Task<Book> OpenAsync(string database, Type handlers, int hoursLater) => await new DaybookBuilder()
        .UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator)).UsePostgresProjections(database).UseSubjectKeys(_keys)
        .AddHandlers(handlers).AddTimers().Configure(o => o.Partitions = 1)
        .OpenAsync(time: new TimerTests.LaterTime(TimeSpan.FromHours(hoursLater)), logging: _log);

    private sealed record Place(string Reservation);

    [EventType("coupon.noted")]
    private sealed record Noted([PersonalData] string? Coupon);

    private sealed record Order(string? Coupon)
    {
        public static Order Create(Noted e) => new(e.Coupon);

        public Order Apply(Noted e) => this with { Coupon = e.Coupon };
    }

    private static class First
    {
        public static Decision Handle(Confirm c, Order reservation) => Decision.Emit(new Noted("none"));

        public sealed record Confirm(string Reservation);
    }

    private static class Plain
    {
        public static Decision Handle(Place c, Order? reservation, CommandContext context) =>
            Placing(new Confirm(c.Reservation, "spring"), context);

        public static Decision Handle(Confirm c, Order reservation) => Decision.Emit(new Noted(c.SpringCoupon ?? "none"));

        public sealed record Confirm(string Reservation, string? SpringCoupon = null);
    }

    private static class Personal
    {
        public static Decision Handle(Place c, Order? reservation, CommandContext context) =>
            Placing(new Confirm(c.Reservation, "spring"), context);

        public static Decision Handle(Confirm c, Order reservation) => Decision.Emit(new Noted(c.SpringCoupon ?? "none"));

        public sealed record Confirm(string Reservation, [PersonalData] string? SpringCoupon = null);
    }
}
