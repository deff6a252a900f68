using System.Collections.Immutable;

namespace Daybook.Native;

public sealed record NameItem(ItemId Item, string Name, Size Size);

public sealed record Stock(ItemId Item, int Count);

public sealed record PlaceOrder(string Order, string Customer, IReadOnlyList<ItemId> Items, IReadOnlyDictionary<string,
    int>? Extras = null, int? Priority = null);

public sealed record Remind(string Order);

public sealed record OpenSampleBox;

/// <summary>What an item costs when an order is placed.</summary>
public sealed record Prices(ImmutableArray<decimal> Each);

public sealed class PriceList : IPrepare<PlaceOrder, Prices>
{
    public ValueTask<Prices> PrepareAsync(PlaceOrder command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
        new(new Prices([.. command.Items.Select((_, i) => 1.50m + i)]));
}

public static class Handlers
{
    public static Decision Handle(NameItem c, Item? item) =>
        item is null ? Decision.Emit(new ItemNamed(c.Name, c.Size)) : Decision.Reject("named");

    public static Decision Handle(OpenSampleBox c, [FixedKey("samples")] Item? box) =>
        box is null ? Decision.Emit(new ItemNamed("samples", Size.Large)) : Decision.Reject("open");

    public static Decision Handle(Stock c, Item item) => Decision.Emit(new Stocked(c.Count));

    public static Decision<decimal> Handle(
        PlaceOrder c, Order? order, [KeyedBy(
            nameof(PlaceOrder.Items))] IReadOnlyDictionary<ItemId, Item> items, [Prepared] Prices prices, CommandContext context)
    {
        if (order is not null)
            return Decision.Reject("placed");
        var lines = c.Items.Select((item, i) => new Line(item, 1, prices.Each[i])).ToImmutableList();
        var decision = Decision.On(c.Order).Emit(new Ordered(c.Customer, lines, null, context.Time)).On(c.Order)
            .Schedule(new Remind(c.Order), context.Time, "remind");
        return c.Items.Aggregate(decision, (all, item) => all.On(item).Emit(new Stocked(-1))).Return(lines.Sum(line => line.Price));
    }

    public static Decision Handle(Remind c, Order order) => Decision.Emit(new Reminded(c.Order));
}
