namespace Daybook.Benchmarks.OrderEntry;

/// <summary>The commands that fill a book.</summary>
[DaybookHandler]
internal static class InitialRows
{
    public static WarehouseOpened Handle(Put<int, WarehouseOpened> c, Warehouse? key) => c.Event;

    public static DistrictOpened Handle(Put<DistrictKey, DistrictOpened> c, District? key) => c.Event;

    public static ItemListed Handle(Put<int, ItemListed> c, Item? key) => c.Event;

    public static Stocked Handle(Put<StockKey, Stocked> c, Stock? key) => c.Event;

    public static Registered Handle(Put<CustomerKey, Registered> c, Customer? key) => c.Event;

    public static Named Handle(Put<NameKey, Named> c, Namesakes? key) => c.Event;

    public static OrderPlaced Handle(Put<OrderKey, OrderPlaced> c, Order? key) => c.Event;

    public static IEnumerable<object> CommandsFor(Population rows)
    {
        var (scale, orders, now) = (rows.Scale, rows.Orders().ToList(), DateTimeOffset.UtcNow);
        var last = orders.ToDictionary(row => new CustomerKey(row.W, row.D, row.C), row => row.O);
        for (var w = 1; w <= scale.Warehouses; w++)
            yield return Of(w, new WarehouseOpened(Population.Site(w, 0), DataScale.DistrictsEach * rows.DistrictYtd));
        foreach (var key in scale.Districts)
            yield return Of(key,
                new DistrictOpened(Population.Site(key.W, key.D), rows.DistrictYtd, scale.Customers + 1, scale.DeliveredAtFirst + 1));
        foreach (var row in orders)
            yield return Of(new OrderKey(row.W, row.D, row.O), new OrderPlaced(row.C, now, row.Lines, row.Carrier));
        foreach (var (item, article) in rows.Items())
            yield return Of(item, new ItemListed(article));
        foreach (var (w, d, c, person, data) in rows.Customers())
        {
            yield return Of(new CustomerKey(w, d, c), new Registered(person, data, Population.FirstPayment, last[new(w, d, c)]));
            yield return Of(new NameKey(w, d, person.Last), new Named(person.First, c));
        }
        foreach (var row in rows.Stocks())
            yield return Of(new StockKey(row.W, row.I), new Stocked(row.Quantity, row.Infos, row.Data));
    }

    private static Put<TKey, TEvent> Of<TKey, TEvent>(TKey key, TEvent first) => new(key, first);

    internal sealed record Put<TKey, TEvent>(TKey Key, TEvent Event);
}
