namespace Daybook.Benchmarks.Simulation.Capacity;

// The types are private, so that the scenarios which register this whole assembly do not get them.
internal static partial class Club
{
    [EventType("club.opened.v1")]
    private sealed record Opened(string Owner);

    [EventType("club.booked.v1")]
    private sealed record Booked(long Amount);

    [EventType("club.hold-changed.v1")]
    private sealed record HoldChanged(bool IsHeld);

    [EventType("club.joined.v1")]
    private sealed record Joined(string Email, string Sponsor);

    [Aggregate("account")]
    private sealed record Account(long Balance, bool IsHeld)
    {
        public static Account Create(Opened e) => new(0, IsHeld: false);

        public Account Apply(Booked e) => this with { Balance = Balance + e.Amount };

        public Account Apply(HoldChanged e) => this with { IsHeld = e.IsHeld };
    }

    [Aggregate("member")]
    private sealed record Member([Unique("email-taken")] string? Email)
    {
        public static Member Create(Joined e) => new(e.Email);
    }

    private sealed record Open(string Account);

    private sealed record Deposit(string Account, long Amount);

    private sealed record Transfer(string From, string To, long Amount);

    private sealed record Join(string Member, string Email, string Sponsor);

    private sealed record Hold(string Account);

    private sealed record Release(string Account);

    private static class Handlers
    {
        public static Decision Handle(Open c, Account? account) =>
            account is null ? Decision.Emit(new Opened(c.Account)) : Decision.Reject("exists");

        public static Decision Handle(Deposit c, Account account) => Decision.Emit(new Booked(c.Amount));

        public static Decision Handle(Transfer c, Account from, Account to) =>
            Decision.On(c.From).Emit(new Booked(-c.Amount)).On(c.To).Emit(new Booked(c.Amount));

        public static Decision Handle(Join c, Member? member) =>
            member is null ? Decision.Emit(new Joined(c.Email, c.Sponsor)) : Decision.Reject("exists");

        public static Decision Handle(Hold c, Account account, CommandContext context) =>
            Decision.Emit(new HoldChanged(IsHeld: true)).Schedule(new Release(c.Account), context.Time + s_holdTime, "release");

        public static Decision Handle(Release c, Account account) => Decision.Emit(new HoldChanged(IsHeld: false));
    }
}
