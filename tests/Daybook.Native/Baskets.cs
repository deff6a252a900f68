namespace Daybook.Native;

public readonly record struct BasketKey(string Customer, int Number);

[EventType("shop.basket-opened.v1")]
public sealed record BasketOpened(string Label);

[EventType("shop.picked.v1")]
public sealed record Picked(ItemId Item);

public sealed record Pick(BasketKey BasketId, ItemId Item);

public sealed record BasketContent(BasketKey Basket);

/// <summary>A mutable state that JSON cannot restore by itself.</summary>
public sealed class Basket(BasketOpened opened)
{
    public string Id { get; private set; } = "";

    public string Label { get; private set; } = opened.Label;

    public List<ItemId> Items { get; } = [];

    public void Apply(Picked e) => Items.Add(e.Item);
}

[DaybookHandler]
public static class Baskets
{
    public static (BasketOpened?, Picked) Handle(Pick c, Basket? basket) => (basket is null ? new("wishes") : null, new(c.Item));

    public static string Read(BasketContent query, Basket basket, IAggregates<Item> items) =>
        $"{basket.Label}: {string.Join(", ", items.GetMany(basket.Items).Select(item => item.Name))}";
}
