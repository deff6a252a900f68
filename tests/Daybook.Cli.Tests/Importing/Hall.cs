namespace Daybook.Cli.Tests.Importing;

/// <summary>An application with timers, transactions, unique values and personal data.</summary>
internal static class Hall
{
    public static DaybookBuilder Register(DaybookBuilder builder) =>
        builder.AddHandlers(typeof(SeatHandlers)).AddTimers().Configure(options => options.Partitions = 3);

    internal sealed record Hold(string Seat, string Ticket, [PersonalData] string? Name, int Minutes);

    internal sealed record Buy(string Seat);

    internal sealed record Expire(string Seat);

    internal sealed record Swap(string Left, string Right);

    [EventType("hall.held")]
    internal sealed record Held(string Ticket, [PersonalData] string? Name);

    [EventType("hall.noted")]
    internal sealed record Noted(string Note);

    internal sealed record Seat([Unique("ticket-taken")] string Ticket, string? Name, string Notes)
    {
        public static Seat Create(Held e) => new(e.Ticket, e.Name, "");

        public Seat Apply(Noted e) => this with { Notes = Notes + e.Note };
    }

    internal static class SeatHandlers
    {
        public static Decision Handle(Hold c, Seat? seat, CommandContext context) => seat is not null
            ? Decision.Reject("held")
            : Decision.Emit(new Held(c.Ticket, c.Name)).Schedule(new Expire(c.Seat), context.Time.AddMinutes(c.Minutes), "expiry");

        public static Decision Handle(Buy c, Seat seat) => Decision.Emit(new Noted("bought")).Cancel("expiry");

        public static Decision Handle(Expire c, Seat seat) => Decision.Emit(new Noted("expired"));

        public static Decision Handle(Swap c, Seat left, Seat right) =>
            Decision.On(c.Left).Emit(new Noted("←")).On(c.Right).Emit(new Noted("→"));
    }
}
