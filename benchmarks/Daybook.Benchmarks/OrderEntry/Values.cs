namespace Daybook.Benchmarks.OrderEntry;

// Money is in cents, and rates are in ten-thousandths. W is a warehouse, and D one of its districts.
internal readonly record struct DistrictKey(int W, int D);

internal readonly record struct CustomerKey(int W, int D, int Number);

internal readonly record struct OrderKey(int W, int D, int Number);

internal readonly record struct StockKey(int W, int Item);

internal readonly record struct NameKey(int W, int D, string Last);

internal sealed record Site(string Name, string Address, int Tax);

internal sealed record Article(string Name, int Price, string Data);

internal sealed record Person(string First, string Last, string Address, bool HasBadCredit, int Discount);

internal sealed record Wanted(int Supplier, int Item, int Quantity);

internal sealed record Line(int Supplier, int Item, int Quantity, int Amount, string Info);

/// <summary>The size of the data; <c>Customers</c> is that of one district.</summary>
internal sealed record DataScale(int Warehouses = 2, int Items = 100_000, int Customers = 3000)
{
    public const int DistrictsEach = 10;

    public int Names => Math.Min(1000, Customers / 3);

    public int DeliveredAtFirst => Customers * 7 / 10;

    public IEnumerable<DistrictKey> Districts => Enumerable.Range(1, Warehouses).SelectMany(DistrictsOf);

    public static IEnumerable<DistrictKey> DistrictsOf(int w) => Enumerable.Range(1, DistrictsEach).Select(d => new DistrictKey(w, d));
}
