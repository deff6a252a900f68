using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Daybook.Benchmarks.OrderEntry;

/// <summary>A system under test. Each transaction returns the text for its terminal, so that systems can be compared.</summary>
internal interface IOrderSystem
{
    Task LoadAsync(Population rows);

    /// <returns>Null if an item is unknown, which rolls the order back.</returns>
    Task<string?> RunAsync(NewOrder order);

    Task<string> RunAsync(CustomerPayment payment);

    Task<string> RunAsync(OrderStatus query);

    Task<int[]> RunAsync(Delivery delivery);

    Task<int> RunAsync(StockLevel query);

    Task<StoredRows> ReadAllAsync();
}

internal sealed record NewOrder(CustomerKey Customer, ImmutableArray<Wanted> Lines, DateTimeOffset At)
{
    [JsonIgnore]
    public int Warehouse => Customer.W;

    [JsonIgnore]
    public DistrictKey District => new(Customer.W, Customer.D);

    [JsonIgnore]
    public IEnumerable<int> Items => Lines.Select(line => line.Item);

    [JsonIgnore]
    public IEnumerable<StockKey> Stocks => Lines.Select(line => new StockKey(line.Supplier, line.Item));
}

/// <summary>It has either the customer's key or a last name.</summary>
internal sealed record CustomerPayment(DistrictKey District, CustomerKey? Customer, NameKey? Namesakes, int Amount)
{
    [JsonIgnore]
    public int Warehouse => District.W;
}

/// <inheritdoc cref="CustomerPayment"/>
internal sealed record OrderStatus(CustomerKey? Customer, NameKey? Namesakes);

internal sealed record Delivery(int Warehouse, int Carrier, DateTimeOffset At)
{
    [JsonIgnore]
    public IEnumerable<DistrictKey> Districts => DataScale.DistrictsOf(Warehouse);
}

internal sealed record StockLevel(DistrictKey District, int Threshold);
