using System.Collections.Immutable;

namespace Daybook.Benchmarks.OrderEntry;

[Aggregate("entry-warehouse")]
internal sealed record Warehouse(Site Site, long Ytd)
{
    public static Warehouse Create(WarehouseOpened e) => new(e.Site, e.Ytd);

    public Warehouse Apply(Received e) => this with { Ytd = Ytd + e.Amount };
}

/// <summary>Its open orders are those from <c>NextDelivery</c> to before <c>NextOrder</c>.</summary>
[Aggregate("entry-district")]
internal sealed record District(Site Site, long Ytd, int NextOrder, int NextDelivery)
{
    public static District Create(DistrictOpened e) => new(e.Site, e.Ytd, e.NextOrder, e.NextDelivery);

    public District Apply(OrderNumbered e) => this with { NextOrder = e.Number + 1 };

    public District Apply(Received e) => this with { Ytd = Ytd + e.Amount };

    public District Apply(Delivered e) => this with { NextDelivery = NextDelivery + 1 };
}

[Aggregate("entry-item")]
internal sealed record Item(Article Article)
{
    public static Item Create(ItemListed e) => new(e.Article);
}

[Aggregate("entry-stock")]
internal sealed record Stock(int Quantity, int Ytd, int Orders, int RemoteOrders, string Infos, string Data)
{
    public static Stock Create(Stocked e) => new(e.Quantity, 0, 0, 0, e.Infos, e.Data);

    public static int Left(int quantity, int taken) => quantity - taken + (quantity - taken < 10 ? 91 : 0);

    public Stock Apply(StockTaken e) =>
        new(Left(Quantity, e.Quantity), Ytd + e.Quantity, Orders + 1, RemoteOrders + (e.IsRemote ? 1 : 0), Infos, Data);
}

[Aggregate("entry-customer")]
internal sealed record Customer(Person Person, string Data, long Balance, long Ytd, int Payments, int Deliveries, int LastOrder)
{
    public static Customer Create(Registered e) => new(e.Person, e.Data, -e.Paid, e.Paid, 1, 0, e.LastOrder);

    public Customer Apply(OrderNumbered e) => this with { LastOrder = e.Number };

    public Customer Apply(Delivered e) => this with { Balance = Balance + e.Amount, Deliveries = Deliveries + 1 };

    public Customer Apply(Paid e)
    {
        var data = Person.HasBadCredit ? $"{e.By.W}:{e.By.D}:{e.By.Number} {e.At.W}:{e.At.D} {e.Amount} {Data}" : Data;
        return new(Person, data[..Math.Min(500, data.Length)], Balance - e.Amount, Ytd + e.Amount, Payments + 1, Deliveries, LastOrder);
    }
}

/// <summary>The customers of a district who share a last name.</summary>
[Aggregate("entry-namesakes")]
internal sealed record Namesakes(ImmutableArray<Named> ByFirstName)
{
    public static Namesakes Create(Named e) => new([e]);

    public Namesakes Apply(Named e) => new([.. ByFirstName.Add(e).OrderBy(each => each.First, StringComparer.Ordinal)]);

    public CustomerKey Middle(NameKey name) => new(name.W, name.D, ByFirstName[(ByFirstName.Length - 1) / 2].Number);
}

[Aggregate("entry-order")]
internal sealed record Order(int Customer, DateTimeOffset At, ImmutableArray<Line> Lines, int? Carrier, DateTimeOffset? DeliveredAt)
{
    public static Order Create(OrderPlaced e) => new(e.Customer, e.At, e.Lines, e.Carrier, e.Carrier is null ? null : e.At);

    public Order Apply(Delivered e) => this with { Carrier = e.Carrier, DeliveredAt = e.At };
}
