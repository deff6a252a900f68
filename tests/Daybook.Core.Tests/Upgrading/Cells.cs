namespace Daybook.Core.Tests.Upgrading;

[EventType("upgrading.added")]
public sealed record Added(int Amount);

[EventType("upgrading.counted")]
public sealed record Counted([Tag("cell")] decimal Cell);

[EventType("upgrading.named")]
public sealed record Named(string Name);

public sealed record Cell(int Sum)
{
    public static Cell Create(Added e) => new(e.Amount);

    public Cell Apply(Added e) => new(Sum + e.Amount);

    public Cell Apply(Counted e) => new(Sum + 100);
}

public sealed record Add<TKey>(TKey Cell, int Amount);

public sealed record AddToAll(IReadOnlyList<decimal> Cells);

public sealed record Count(string Cell, decimal Tagged);

public readonly record struct Seat(int Row, int Number) : IFormattable
{
    public string ToString(string? format, IFormatProvider? formatProvider) => $"{Row}-{Number}";
}

public readonly record struct Sku(string Value)
{
    public bool Equals(Sku other) => Value == other.Value;

    public override int GetHashCode() => Value.GetHashCode(StringComparison.Ordinal);
}

internal static class CellHandlers<TKey>
{
    public static Decision Handle(Add<TKey> c, Cell? cell) =>
        c.Amount < 0 && cell is null ? Decision.Reject("empty") : Decision.On(c.Cell!).Emit(new Added(c.Amount));
}

internal static class CellHandlers
{
    public static Decision Handle(AddToAll c, IReadOnlyDictionary<decimal, Cell?> cells) =>
        cells.Keys.Aggregate(Decision.Nothing, (decision, key) => decision.On(key).Emit(new Added(1)));

    public static Decision Handle(Count c, Cell cell) => Decision.Emit(new Counted(c.Tagged));
}
