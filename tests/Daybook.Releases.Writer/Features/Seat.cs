namespace Daybook.Releases.Features;

[EventType("held.v1")]
public sealed record Held;

[EventType("bought.v1")]
public sealed record Bought;

[EventType("expired.v1")]
public sealed record Expired;

/// <summary>Counts how often its timer has fired.</summary>
public sealed record Seat(bool IsBought, int Expiries)
{
    public static Seat Create(Held e) => new(false, 0);

    public Seat Apply(Bought e) => this with { IsBought = true };

    public Seat Apply(Expired e) => this with { Expiries = Expiries + 1 };
}

public sealed record Hold(string Seat, DateTimeOffset Until);

public sealed record Buy(string Seat);

public sealed record Expire(string Seat);

public static class SeatHandlers
{
    public static Decision Handle(Hold command, Seat? seat) =>
        Decision.Emit(new Held()).Schedule(new Expire(command.Seat), command.Until, "expiry");

    public static Decision Handle(Buy command, Seat seat) => Decision.Emit(new Bought()).Cancel("expiry");

    public static Decision Handle(Expire command, Seat seat) => Decision.Emit(new Expired());
}
