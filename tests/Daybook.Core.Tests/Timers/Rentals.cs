namespace Daybook.Core.Tests.Timers;

/// <summary>A rental and its deposit have the same key, and a timer that handlers address in different ways.</summary>
public static class Rentals
{
    public enum Way { AfterRental, AfterDeposit, ByKey, OnRental, OnDeposit, OnEach }

    [EventType("rentals.rented")] public sealed record Rented;

    [EventType("rentals.deposited")] public sealed record Deposited;

    [EventType("rentals.rung")] public sealed record Rung(string Ring);

    public sealed record Rental(string Rings)
    {
        public static Rental Create(Rented e) => new("");

        public Rental Apply(Rented e) => this;

        public Rental Apply(Rung e) => new(string.Concat((Rings + e.Ring).Order()));
    }

    public sealed record Deposit
    {
        public static Deposit Create(Deposited e) => new();

        public Deposit Apply(Deposited e) => this;
    }

    /// <summary>Sets the timer, or cancels it if there is no ring. So do the other commands.</summary>
    public sealed record Both(string Rental, Way Way, string? Ring);

    public sealed record TwoKeys(string Rental, string Deposit, Way Way, string? Ring);

    public sealed record RentalOnly(string Rental, string? Ring);

    public sealed record DepositOnly(string Deposit, string? Ring);

    public sealed record Sound(string Rental, string Ring);

    public static class Singles
    {
        public static Decision Handle(RentalOnly c, Rental? rental, CommandContext context) =>
            Decision.Emit(new Rented()).And(TimerOf(c.Rental, c.Ring, context));

        public static Decision Handle(DepositOnly c, Deposit? deposit, CommandContext context) =>
            Decision.Emit(new Deposited()).And(TimerOf(c.Deposit, c.Ring, context));

        public static Decision Handle(Sound c, Rental rental) => Decision.Emit(new Rung(c.Ring));
    }

    public static class Pairs
    {
        public static Decision Handle(Both c, Rental? rental, [KeyedBy("Rental")] Deposit? deposit, CommandContext context) =>
            Decide(c.Rental, c.Way, TimerOf(c.Rental, c.Ring, context));

        public static Decision Handle(TwoKeys c, Rental? rental, Deposit? deposit, CommandContext context) =>
            Decide(c.Rental, c.Way, TimerOf(c.Rental, c.Ring, context));
    }

    private static Decision Decide(string key, Way way, object timer)
    {
        var opened = Decision.On(key).Emit(new Rented()).On(key).Emit(new Deposited());
        return way switch
        {
            Way.AfterRental => opened.And(new Rented()).And(timer),
            Way.AfterDeposit => opened.And(timer),
            Way.ByKey => opened.On(key).Emit(timer),
            Way.OnRental => opened.On<Rental>(key).Emit(timer),
            Way.OnDeposit => opened.On<Deposit>(key).Emit(timer),
            _ => opened.On<Deposit>(key).Emit(timer).On<Rental>(key).Emit(timer),
        };
    }

    private static object TimerOf(string key, string? ring, CommandContext context) =>
        ring is null ? new CancelledCommand("due") : new ScheduledCommand(new Sound(key, ring), context.Time.AddMinutes(1), "due");
}
