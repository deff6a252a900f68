namespace Daybook.Benchmarks.OrderEntry;

/// <summary>What a system holds after a run. One check serves all systems.</summary>
internal sealed class StoredRows
{
    public List<(int W, long Ytd)> Warehouses { get; } = [];

    public List<(int W, int D, long Ytd, int NextOrder)> Districts { get; } = [];

    public HashSet<(int W, int D, int O)> NewOrders { get; } = [];

    public List<(int W, int I, int Ytd)> Stocks { get; } = [];

    public List<(int W, int D, int C, long Balance, long Ytd, int Deliveries)> Customers { get; } = [];

    public List<(int W, int D, int O, int C, int Lines, bool HasCarrier)> Orders { get; } = [];

    public List<(int W, int D, int O, int Supplier, int I, int Quantity, int Amount, bool Delivered)> Lines { get; } = [];

    public List<(int W, int D, int CW, int CD, int C, int Amount)> History { get; } = [];

    /// <summary>The conditions that do not hold: 1 to 12 of TPC-C's clause 3.3.2, and two more.</summary>
    public string[] Broken(DataScale scale, Terminal[] terminals) =>
        [.. OfOrders(scale).Concat(OfMoney()).Concat(OfWork(scale, terminals)).Where(each => !each.Holds).Select(each => each.Name)];

    private IEnumerable<(string Name, bool Holds)> OfOrders(DataScale scale)
    {
        var (orders, open) = (Orders.ToLookup(r => (r.W, r.D)), NewOrders.ToLookup(r => (r.W, r.D), r => r.O));
        var (districtLines, orderLines) = (Sums(Lines, r => (r.W, r.D), _ => 1), Sums(Lines, r => (r.W, r.D, r.O), _ => 1));
        var (order, deliveries) = (Orders.ToDictionary(r => (r.W, r.D, r.O)), Sums(Customers, r => (r.W, r.D), r => r.Deliveries));
        yield return ("2", Districts.All(d => d.NextOrder - 1 == orders[(d.W, d.D)].Max(r => r.O)
            && d.NextOrder - 1 == open[(d.W, d.D)].DefaultIfEmpty(d.NextOrder - 1).Max()));
        yield return ("3", open.All(numbers => numbers.Max() - numbers.Min() + 1 == numbers.Count()));
        yield return ("4", orders.All(district => district.Sum(r => r.Lines) == districtLines(district.Key)));
        yield return ("5", Orders.All(r => r.HasCarrier != NewOrders.Contains((r.W, r.D, r.O))));
        yield return ("6", Orders.All(r => r.Lines == orderLines((r.W, r.D, r.O))));
        yield return ("7", Lines.All(r => r.Delivered == order[(r.W, r.D, r.O)].HasCarrier));
        // The standard's constant holds only before the first delivery, so the deliveries are added.
        yield return ("11", orders.All(all => all.Count() - open[all.Key].Count() == scale.DeliveredAtFirst + deliveries(all.Key)));
    }

    private IEnumerable<(string Name, bool Holds)> OfMoney()
    {
        var (paidAt, paidIn) = (Sums(History, r => r.W, r => r.Amount), Sums(History, r => (r.W, r.D), r => r.Amount));
        var (order, paidBy) = (Orders.ToDictionary(r => (r.W, r.D, r.O)), Sums(History, r => (r.CW, r.CD, r.C), r => r.Amount));
        var billed = Sums(Lines.Where(r => r.Delivered), r => (r.W, r.D, order[(r.W, r.D, r.O)].C), r => r.Amount);
        yield return ("1", Warehouses.All(w => w.Ytd == Districts.Where(d => d.W == w.W).Sum(d => d.Ytd)));
        yield return ("8", Warehouses.All(w => w.Ytd == paidAt(w.W)));
        yield return ("9", Districts.All(d => d.Ytd == paidIn((d.W, d.D))));
        yield return ("10", Customers.All(c => c.Balance == billed((c.W, c.D, c.C)) - paidBy((c.W, c.D, c.C))));
        yield return ("12", Customers.All(c => c.Balance + c.Ytd == billed((c.W, c.D, c.C))));
    }

    private IEnumerable<(string Name, bool Holds)> OfWork(DataScale scale, Terminal[] terminals)
    {
        var sold = Sums(Lines.Where(r => r.O > scale.Customers), r => (r.Supplier, r.I), r => r.Quantity);
        var people = scale.Districts.LongCount() * scale.Customers;
        yield return ("stock", Stocks.Count == scale.Warehouses * scale.Items && Stocks.All(s => s.Ytd == sold((s.W, s.I))));
        yield return ("acknowledged", Warehouses.Count == scale.Warehouses && Districts.Count == scale.Districts.Count()
            && Customers.Count == people && Orders.Count == people + terminals.Sum(t => t.Ordered)
            && Customers.Sum(c => c.Deliveries) == terminals.Sum(t => t.Delivered)
            && History.Sum(r => (long)r.Amount) == (people * Population.FirstPayment) + terminals.Sum(t => t.Paid));
    }

    private static Func<TKey, long> Sums<T, TKey>(IEnumerable<T> rows, Func<T, TKey> key, Func<T, long> value) where TKey : notnull =>
        rows.AggregateBy(key, 0L, (sum, row) => sum + value(row)).ToDictionary().GetValueOrDefault;
}
