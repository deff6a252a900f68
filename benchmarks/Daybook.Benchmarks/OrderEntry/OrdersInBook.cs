using System.Globalization;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.OrderEntry;

/// <summary>The workload on Daybook. Each transaction is one call, which is repeated only after a transient error.</summary>
internal sealed class OrdersInBook(IDaybook book) : IOrderSystem
{
    private const int MostAttempts = 600, AtOnce = 500;

    private long _retries;

    public long Retries => Interlocked.Read(ref _retries);

    public async Task LoadAsync(Population rows)
    {
        foreach (var commands in InitialRows.CommandsFor(rows).Chunk(AtOnce))
            await Task.WhenAll(commands.Select(command => CallAsync<object?>(command)));
    }

    public Task<string?> RunAsync(NewOrder order) => CallAsync<string?>(order);

    public Task<string> RunAsync(CustomerPayment payment) => CallAsync<string>(payment);

    public Task<string> RunAsync(OrderStatus query) => CallAsync<string>(query, isQuery: true);

    public Task<int[]> RunAsync(Delivery delivery) => CallAsync<int[]>(delivery);

    public Task<int> RunAsync(StockLevel query) => CallAsync<int>(query, isQuery: true);

    public async Task<StoredRows> ReadAllAsync()
    {
        var rows = new StoredRows();
        await EachAsync<Warehouse>((k, s) => rows.Warehouses.Add((k[0], s.Ytd)));
        await EachAsync<Stock>((k, s) => rows.Stocks.Add((k[0], k[1], s.Ytd)));
        await EachAsync<Customer>((k, s) => rows.Customers.Add((k[0], k[1], k[2], s.Balance, s.Ytd, s.Deliveries)));
        await EachAsync<District>((k, s) =>
        {
            rows.Districts.Add((k[0], k[1], s.Ytd, s.NextOrder));
            rows.NewOrders.UnionWith(Enumerable.Range(s.NextDelivery, s.NextOrder - s.NextDelivery).Select(n => (k[0], k[1], n)));
        });
        await EachAsync<Order>((k, s) =>
        {
            rows.Orders.Add((k[0], k[1], k[2], s.Customer, s.Lines.Length, s.Carrier is not null));
            rows.Lines.AddRange(s.Lines.Select(l => (k[0], k[1], k[2], l.Supplier, l.Item, l.Quantity, l.Amount, s.DeliveredAt != null)));
        });
        await foreach (var e in book.Streams.ReadAllAsync(filter: new EventFilter { Types = ["entry-paid", "entry-registered"] }))
        {
            var (body, by) = (e.Deserialize(), PartsOf(e.Recorded.Stream.Key));
            var (at, amount) = body is Paid paid ? (paid.At, paid.Amount) : (new DistrictKey(by[0], by[1]), ((Registered)body).Paid);
            rows.History.Add((at.W, at.D, by[0], by[1], by[2], amount));
        }
        return rows;
    }

    private static int[] PartsOf(string key) => Array.ConvertAll(key.Split(','), part => int.Parse(part, CultureInfo.InvariantCulture));

    private async Task<T> CallAsync<T>(object request, bool isQuery = false)
    {
        var id = new CommandId(Ids.NextTimeOrdered());
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return isQuery ? await book.QueryAsync<T>(request) : ResultOf<T>(await book.SendAsync(request, id));
            }
            catch (DaybookException e) when ((e.IsTransient || e is InDoubtException) && attempt < MostAttempts)
            {
                Interlocked.Increment(ref _retries);
                await Task.Delay(100);
            }
        }
    }

    private static T ResultOf<T>(Outcome outcome)
    {
        if (outcome is not Outcome.Rejected { Reason: Transactions.UnknownItem })
            BenchmarkBook.Accepted(outcome);
        return (T)(outcome as Outcome.Accepted)?.Result!;
    }

    private async Task EachAsync<T>(Action<int[], T> add) where T : class
    {
        var streams = book.Streams.StreamsAsync($"entry-{typeof(T).Name.ToLowerInvariant()}");
        await foreach (var keys in streams.Select(each => each.Stream.Key).Chunk(AtOnce))
        {
            foreach (var read in await Task.WhenAll(keys.Select(key => book.ReadAsync<T>(key).AsTask())))
                add(PartsOf(read.Stream.Key), read.State!);
        }
    }
}
