using System.Collections.Immutable;

namespace Daybook.Testing.Tests.Lives;

[EventType("life.stocked")]
public sealed record Stocked([Tag] string Product, [Tag] string Shelf, int Count);

public sealed record Product(int Count)
{
    public static Product Create(Stocked e) => new(e.Count);

    public Product Apply(Stocked e) => new(Count + e.Count);
}

public sealed record Shelf(int Count)
{
    public static Shelf Create(Stocked e) => new(e.Count);

    public Shelf Apply(Stocked e) => new(Count + e.Count);
}

public sealed record Stock(string Product, string Shelf, int Count);

public static class ShelfHandlers
{
    public const int Capacity = 8;

    public static Decision Handle(Stock c, Product? product, Shelf? shelf) =>
        (product?.Count ?? 0) + c.Count < 0 ? Decision.Reject("sold-out")
        : (shelf?.Count ?? 0) + c.Count > Capacity ? Decision.Reject("full")
        : Decision.Emit(new Stocked(c.Product, c.Shelf, c.Count));
}

/// <summary>Tags: each event belongs to a product and a shelf, and each of them has a rule.</summary>
internal sealed class Shelves : Feature
{
    private static readonly string[] s_products = ["tea", $"{Accounts.Group}:jam"], s_shelves = ["top", $"{Accounts.Group}:bottom"];

    private ImmutableDictionary<string, int> _counts = s_products.Concat(s_shelves).ToImmutableDictionary(name => name, _ => 0);

    public override void AddHandlers(DaybookBuilder book, int release) => book.AddHandlers(typeof(ShelfHandlers));

    public override (object Command, string Outcome) Next(Random random, Situation now, int ticket)
    {
        var stock = new Stock(s_products[random.Next(s_products.Length)], s_shelves[random.Next(s_shelves.Length)], random.Next(-4, 6));
        var (product, shelf) = (_counts[stock.Product] + stock.Count, _counts[stock.Shelf] + stock.Count);
        if (product < 0)
            return (stock, "sold-out");
        if (shelf > ShelfHandlers.Capacity)
            return (stock, "full");
        _counts = _counts.SetItem(stock.Product, product).SetItem(stock.Shelf, shelf);
        return (stock, "accepted");
    }

    public override async Task CompareAsync(Inspection inspection)
    {
        foreach (var name in s_products)
            inspection.Expect("product", name, _counts[name], (await inspection.StateAsync<Product>(name))?.Count ?? 0);
        foreach (var name in s_shelves)
            inspection.Expect("shelf", name, _counts[name], (await inspection.StateAsync<Shelf>(name))?.Count ?? 0);
    }
}
