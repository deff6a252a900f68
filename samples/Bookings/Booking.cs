namespace Bookings;

[EventType("booking.held.v1")] public sealed record Held(string Customer, decimal Price);
[EventType("booking.paid.v1")] public sealed record Paid(string Customer);
[EventType("booking.expired.v1")] public sealed record Expired;

public sealed record Hold(string Booking, string Customer, decimal Price, DateOnly Night);
public sealed record Pay(string Booking, string Customer);
[InternalCommand] public sealed record Expire(string Booking);

/// <summary>One room on one night, so that two customers cannot both get it.</summary>
public sealed record Booking(string? Customer, decimal Price, bool IsPaid)
{
    public static string KeyOf(int room, DateOnly night) => $"{night:O}-room-{room}";

    public static Booking Create(Held e) => new(e.Customer, e.Price, IsPaid: false);

    public Booking Apply(Held e) => this with { Customer = e.Customer, Price = e.Price };

    public Booking Apply(Paid e) => this with { IsPaid = true };

    public Booking Apply(Expired e) => this with { Customer = null };
}

public static class BookingHandlers
{
    public static Decision Handle(Hold c, Booking? booking, CommandContext context) =>
        c.Night < DateOnly.FromDateTime(context.Time.UtcDateTime) ? Decision.Reject("in-the-past") // these hotels use UTC
        : booking?.Customer is not null ? Decision.Reject("taken")
        : Decision.Emit(new Held(c.Customer, c.Price)).Schedule(new Expire(c.Booking), context.Time.AddMinutes(15), "expiry");

    // It names two aggregates, so it is a transaction: the wallet is charged only if the booking is paid.
    public static Decision Handle(Pay c, Booking booking, [KeyedBy("Customer")] Wallet wallet) =>
        booking.Customer != c.Customer ? Decision.Reject("not-held")
        : booking.IsPaid ? Decision.Reject("already-paid")
        : wallet.Balance < booking.Price ? Decision.Reject("insufficient-credit")
        : Decision.On(c.Booking).Emit(new Paid(c.Customer)).Cancel("expiry")
            .On(c.Customer).Emit(new Charged(c.Booking, booking.Price));

    // The timer may already be firing when a payment cancels it.
    public static Decision Handle(Expire c, Booking booking) => booking.IsPaid ? Decision.Nothing : Decision.Emit(new Expired());
}
