using System.Diagnostics;
using Daybook.Benchmarks.Measuring;

namespace Daybook.Benchmarks.OrderEntry;

/// <summary>One client, with the standard mix and no think time. It remembers what was acknowledged to it, for the check.</summary>
internal sealed class Terminal(int number, DataScale scale, IOrderSystem system)
{
    public static readonly string[] Kinds = ["new_order", "payment", "order_status", "delivery", "stock_level"];

    private readonly Dice _dice = new(1_000_000 + number);
    private readonly int _home = (number % scale.Warehouses) + 1;

    public long Ordered { get; private set; }

    public long Paid { get; private set; }

    public long Delivered { get; private set; }

    /// <summary>One for each of the <see cref="Kinds"/>.</summary>
    public Latencies[] Times { get; private set; } = NewTimes();

    public void ResetTimes() => Times = NewTimes();

    /// <summary>Runs the next transaction, and returns its reply.</summary>
    public async ValueTask<string> RunAsync()
    {
        var kind = _dice.Between(1, 100) switch { <= 45 => 0, <= 88 => 1, <= 92 => 2, <= 96 => 3, _ => 4 };
        var began = Stopwatch.GetTimestamp();
        var reply = await (kind switch
        {
            0 => OrderAsync(),
            1 => PayAsync(),
            2 => system.RunAsync(Somebody(_home, AnyDistrict())),
            3 => DeliverAsync(),
            _ => CountStockAsync(),
        });
        Times[kind].Add(Stopwatch.GetTimestamp() - began);
        return reply;
    }

    private static Latencies[] NewTimes() => Array.ConvertAll(Kinds, _ => new Latencies());

    private async Task<string> OrderAsync()
    {
        var lines = new Wanted[_dice.Between(5, 15)];
        foreach (ref var line in lines.AsSpan())
            line = new(_dice.Percent(1) ? Remote() : _home, _dice.Skewed(8191, 4001, 1, scale.Items), _dice.Between(1, 10));
        Array.Sort(lines, static (x, y) => (x.Supplier, x.Item).CompareTo((y.Supplier, y.Item))); // so that the baseline cannot deadlock
        if (_dice.Percent(1))
            lines[^1] = lines[^1] with { Item = scale.Items + 1 };
        var reply = await system.RunAsync(new NewOrder(AnyCustomer(_home, AnyDistrict()), [.. lines], DateTimeOffset.UtcNow));
        Ordered += reply is null ? 0 : 1;
        return reply ?? Transactions.UnknownItem;
    }

    private Task<string> PayAsync()
    {
        var (d, amount) = (AnyDistrict(), _dice.Between(100, 500_000));
        var (customer, name) = _dice.Percent(85) ? Somebody(_home, d) : Somebody(Remote(), AnyDistrict());
        Paid += amount;
        return system.RunAsync(new CustomerPayment(new(_home, d), customer, name, amount));
    }

    private async Task<string> DeliverAsync()
    {
        var orders = await system.RunAsync(new Delivery(_home, _dice.Between(1, 10), DateTimeOffset.UtcNow));
        Delivered += orders.Length;
        return string.Join(' ', orders);
    }

    private async Task<string> CountStockAsync()
    {
        var own = new DistrictKey(_home, (number / scale.Warehouses % DataScale.DistrictsEach) + 1);
        return $"{await system.RunAsync(new StockLevel(own, _dice.Between(10, 20)))}";
    }

    private int Remote() => scale.Warehouses == 1 ? _home : ((_home - 1 + _dice.Between(1, scale.Warehouses - 1)) % scale.Warehouses) + 1;

    private int AnyDistrict() => _dice.Between(1, DataScale.DistrictsEach);

    private CustomerKey AnyCustomer(int w, int d) => new(w, d, _dice.Skewed(1023, 317, 1, scale.Customers));

    private OrderStatus Somebody(int w, int d) => _dice.Percent(60)
        ? new(null, new NameKey(w, d, Dice.LastName(_dice.Skewed(255, 100, 0, scale.Names - 1))))
        : new(AnyCustomer(w, d), null);
}
