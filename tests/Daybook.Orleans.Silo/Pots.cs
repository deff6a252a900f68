namespace Daybook.Orleans.Silo;

// A few pots whose total never changes, and which one read can cover.
[EventType("pot.poured")]
public sealed record Poured(int By);

[Aggregate("pot")]
public sealed record Pot(int Amount, int Changes)
{
    public static Pot Create(Poured e) => new(e.By, 1);

    public Pot Apply(Poured e) => new(Amount + e.By, Changes + 1);
}

/// <summary>Moves an amount, even if the first pot has less. So all pots together always hold nothing.</summary>
public sealed record Pour(string From, string To, int Amount);

public static class PotHandlers
{
    public static Decision Handle(Pour c, Pot? from, Pot? to) =>
        Decision.On(c.From).Emit(new Poured(-c.Amount)).On(c.To).Emit(new Poured(c.Amount));
}
