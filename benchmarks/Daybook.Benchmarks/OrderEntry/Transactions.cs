using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace Daybook.Benchmarks.OrderEntry;

/// <summary>The five transactions. Commands name the warehouse first, so that those which compete for it share batches.</summary>
internal static class Transactions
{
    public const string UnknownItem = "unknown-item";

    private const int InfoLength = 24, RecentOrders = 20;

    public static Decision<string> Handle(NewOrder c, Warehouse warehouse, District district, Customer customer,
        IReadOnlyDictionary<int, Item?> items, IReadOnlyDictionary<StockKey, Stock?> stocks, IAggregates<Order> orders)
    {
        var (lines, text) = (ImmutableArray.CreateBuilder<Line>(c.Lines.Length), new StringBuilder(36 * c.Lines.Length));
        var (decision, previous, left, sum) = (Decision.Nothing, default(StockKey), 0, 0L);
        foreach (var (supplier, item, quantity) in c.Lines)
        {
            var key = new StockKey(supplier, item);
            if ((items[item], stocks[key]) is not ({ Article: var article }, { } stock))
                return Decision.Reject(UnknownItem);
            (left, previous) = (Stock.Left(key == previous ? left : stock.Quantity, quantity), key); // the lines are sorted
            var info = stock.Infos.Substring(InfoLength * (c.Customer.D - 1), InfoLength);
            lines.Add(new(supplier, item, quantity, quantity * article.Price, info));
            sum += lines[^1].Amount;
            text.Append(CultureInfo.InvariantCulture, $"|{article.Name} {article.Price} {left} {BrandOf(article, stock)}");
            decision = decision.On<Stock>(key).Emit(new StockTaken(quantity, supplier != c.Warehouse));
        }
        var total = sum * (10000 - customer.Person.Discount) * (10000 + warehouse.Site.Tax + district.Site.Tax) / 100_000_000;
        var (order, numbered) = (new OrderKey(c.Warehouse, c.Customer.D, district.NextOrder), new OrderNumbered(district.NextOrder));
        return decision.On<Order>(order).Emit(new OrderPlaced(c.Customer.Number, c.At, lines.MoveToImmutable()))
            .On<Customer>(c.Customer).Emit(numbered).On<District>(c.District).Emit(numbered)
            .Return(text.Insert(0, $"{order.Number} {customer.Person.Last} {total}").ToString());
    }

    public static Decision<string> Handle(CustomerPayment c, Warehouse warehouse, District district, Customer? customer,
        Namesakes? namesakes, IAggregates<Customer> customers)
    {
        var key = c.Customer ?? namesakes!.Middle(c.Namesakes!.Value);
        if ((customer ?? customers.Find(key)) is not { Person: var person } payer)
            return Decision.Reject("unknown-customer");
        var paid = new Paid(c.District, key, c.Amount, $"{warehouse.Site.Name}    {district.Site.Name}");
        var (after, received) = (payer.Apply(paid), new Received(c.Amount));
        return Decision.On<Customer>(key).Emit(paid).On<District>(c.District).Emit(received).On<Warehouse>(c.Warehouse).Emit(received)
            .Return($"{warehouse.Site.Address} {district.Site.Address} {key.Number} {person.First} {person.Last} {person.Address} " +
                $"{after.Balance} {after.Data.AsSpan(0, person.HasBadCredit ? 200 : 0)}");
    }

    public static Decision<int[]> Handle(Delivery c, Warehouse warehouse, IReadOnlyDictionary<DistrictKey, District> districts,
        IAggregates<Order> orders, IAggregates<Customer> customers)
    {
        var oldest = c.Districts.Where(key => districts[key].NextDelivery < districts[key].NextOrder)
            .Select(key => new OrderKey(key.W, key.D, districts[key].NextDelivery)).ToArray();
        var decision = Decision.Nothing;
        foreach (var (key, order) in oldest.Zip(orders.GetMany(oldest)))
        {
            var delivered = new Delivered(c.Carrier, order.Lines.Sum(line => line.Amount), c.At);
            decision = decision.On<District>(new DistrictKey(key.W, key.D)).Emit(delivered).On<Order>(key).Emit(delivered)
                .On<Customer>(new CustomerKey(key.W, key.D, order.Customer)).Emit(delivered);
        }
        return decision.Return(Array.ConvertAll(oldest, key => key.Number));
    }

    public static string Read(
        OrderStatus query, Customer? customer, Namesakes? namesakes, IAggregates<Customer> customers, IAggregates<Order> orders)
    {
        var key = query.Customer ?? namesakes!.Middle(query.Namesakes!.Value);
        customer ??= customers.Get(key);
        var order = orders.Get(new OrderKey(key.W, key.D, customer.LastOrder));
        return $"{key.Number} {customer.Person.First} {customer.Person.Last} {customer.Balance} {customer.LastOrder} {order.Carrier}"
            + string.Concat(order.Lines.Select(line => $"|{line.Supplier} {line.Item} {line.Quantity} {line.Amount}"));
    }

    public static int Read(StockLevel query, District district, IAggregates<Order> orders, IAggregates<Stock> stocks)
    {
        var (w, d) = query.District;
        var recent = orders.GetMany(Enumerable.Range(district.NextOrder - RecentOrders, RecentOrders).Select(n => new OrderKey(w, d, n)));
        var keys = new HashSet<StockKey>(recent.Sum(order => order.Lines.Length));
        keys.UnionWith(recent.SelectMany(order => order.Lines).Select(line => new StockKey(w, line.Item)));
        return stocks.GetMany(keys).Count(stock => stock.Quantity < query.Threshold);
    }

    private static char BrandOf(Article article, Stock stock) =>
        article.Data.Contains("ORIGINAL", StringComparison.Ordinal) && stock.Data.Contains("ORIGINAL", StringComparison.Ordinal)
            ? 'B'
            : 'G';
}
