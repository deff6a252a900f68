using Npgsql;

namespace Daybook.Benchmarks.OrderEntry;

/// <summary>The baseline: each transaction is one prepared call of a PL/pgSQL function, so one round trip.</summary>
internal sealed class OrdersInSql(string server) : IOrderSystem, IAsyncDisposable
{
    private NpgsqlDataSource _db = Connect(server, 1);

    /// <summary>Changes the size of the pool while no transaction runs.</summary>
    public async Task ResizeAsync(int connections)
    {
        await _db.DisposeAsync();
        _db = Connect(server, connections);
    }

    public async Task<string?> RunAsync(NewOrder order)
    {
        var ((w, d, c), lines, _) = order;
        try
        {
            return await CallAsync<string>("select place_order($1, $2, $3, $4, $5, $6)", w, d, c,
                lines.Select(line => line.Supplier).ToArray(), order.Items.ToArray(), lines.Select(line => line.Quantity).ToArray());
        }
        catch (PostgresException e) when (e.SqlState is PostgresErrorCodes.NoDataFound)
        {
            return null;
        }
    }

    public Task<string> RunAsync(CustomerPayment payment) => CallAsync<string>("select pay($1, $2, $3, $4, $5, $6, $7)",
        [payment.District.W, payment.District.D, .. Who(payment.Customer, payment.Namesakes), payment.Amount]);

    public Task<string> RunAsync(OrderStatus query) =>
        CallAsync<string>("select order_status($1, $2, $3, $4)", Who(query.Customer, query.Namesakes));

    public Task<int[]> RunAsync(Delivery delivery) => CallAsync<int[]>("select deliver($1, $2)", delivery.Warehouse, delivery.Carrier);

    public Task<int> RunAsync(StockLevel query) =>
        CallAsync<int>("select stock_level($1, $2, $3)", query.District.W, query.District.D, query.Threshold);

    private static object[] Who(CustomerKey? customer, NameKey? name) =>
        customer is var (w, d, c) ? [w, d, c, ""] : [name!.Value.W, name.Value.D, 0, name.Value.Last];

    private static NpgsqlDataSource Connect(string server, int connections) => NpgsqlDataSource.Create(
        $"{server};Pooling=true;MaxPoolSize={connections};MaxAutoPrepare=16;NoResetOnClose=true;CommandTimeout=0;Timeout=300;" +
        "Options=-c plan_cache_mode=force_generic_plan -c jit=off -c enable_seqscan=off -c enable_bitmapscan=off");

    private async Task<T> CallAsync<T>(string sql, params object[] values) => (T)(await ExecuteAsync(sql, values))!;

    private async Task<object?> ExecuteAsync(string sql, params object[] values)
    {
        await using var command = _db.CreateCommand(sql);
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return await command.ExecuteScalarAsync();
    }

    public async Task LoadAsync(Population rows)
    {
        if (await ExecuteAsync("select current_setting('fsync') || current_setting('synchronous_commit')") is not "onon")
            throw new InvalidOperationException("The server must flush its commits.");
        var script = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "peers", "order-entry.sql")).Split("-- after loading");
        var (orders, now, paid) = (rows.Orders().ToList(), DateTime.UtcNow, (long)Population.FirstPayment);
        await ExecuteAsync(script[0]);
        Copy("warehouse", Enumerable.Range(1, rows.Scale.Warehouses).Select(w => (w, s: Population.Site(w, 0))),
            r => [r.w, r.s.Name, r.s.Address, r.s.Tax, 10 * rows.DistrictYtd]);
        Copy("district", rows.Scale.Districts.Select(r => (r.W, r.D, s: Population.Site(r.W, r.D))),
            r => [r.W, r.D, r.s.Name, r.s.Address, r.s.Tax, rows.DistrictYtd, rows.Scale.Customers + 1]);
        Copy("item", rows.Items(), r => [r.I, r.Article.Name, r.Article.Price, r.Article.Data]);
        Copy("stock", rows.Stocks(), r => [r.W, r.I, r.Quantity, 0, 0, 0, r.Infos, r.Data]);
        Copy("customer", rows.Customers(),
            r => [r.W, r.D, r.C, r.Person.First, r.Person.Last, r.Person.Address, r.Person.HasBadCredit, r.Person.Discount,
                -paid, paid, 1, 0, r.Data]);
        Copy("history", orders, r => [r.W, r.D, r.W, r.D, r.C, Population.FirstPayment, now, ""]);
        Copy("orders", orders, r => [r.W, r.D, r.O, r.C, r.Lines.Length, r.Carrier, now]);
        Copy("new_order", orders.Where(r => r.Carrier is null), r => [r.W, r.D, r.O]);
        Copy("line", orders.SelectMany(r => r.Lines.Select((l, n) => (r, l, n))),
            x => [x.r.W, x.r.D, x.r.O, x.n + 1, x.l.Supplier, x.l.Item, x.l.Quantity, x.l.Amount,
                x.r.Carrier is null ? null : now, x.l.Info]);
        await ExecuteAsync(script[1]);
        await ExecuteAsync("vacuum analyze");
    }

    private void Copy<T>(string table, IEnumerable<T> rows, Func<T, object?[]> columns)
    {
        using var connection = _db.OpenConnection();
        using var import = connection.BeginBinaryImport($"copy {table} from stdin (format binary)");
        foreach (var row in rows)
            import.WriteRow(columns(row));
        import.Complete();
    }

    public Task<StoredRows> ReadAllAsync()
    {
        var all = new StoredRows();
        Each("w, ytd from warehouse", (i, r) => all.Warehouses.Add((i(0), r.GetInt64(1))));
        Each("w, d, ytd, next_order from district", (i, r) => all.Districts.Add((i(0), i(1), r.GetInt64(2), i(3))));
        Each("w, d, o from new_order", (i, r) => all.NewOrders.Add((i(0), i(1), i(2))));
        Each("w, i, ytd from stock", (i, r) => all.Stocks.Add((i(0), i(1), i(2))));
        Each("w, d, c, balance, ytd, deliveries from customer",
            (i, r) => all.Customers.Add((i(0), i(1), i(2), r.GetInt64(3), r.GetInt64(4), i(5))));
        Each("w, d, o, c, lines, carrier from orders", (i, r) => all.Orders.Add((i(0), i(1), i(2), i(3), i(4), !r.IsDBNull(5))));
        Each("w, d, o, supplier, i, quantity, amount, delivered_at from line",
            (i, r) => all.Lines.Add((i(0), i(1), i(2), i(3), i(4), i(5), i(6), !r.IsDBNull(7))));
        Each("w, d, cw, cd, c, amount from history", (i, r) => all.History.Add((i(0), i(1), i(2), i(3), i(4), i(5))));
        return Task.FromResult(all);
    }

    private void Each(string select, Action<Func<int, int>, NpgsqlDataReader> add)
    {
        using var command = _db.CreateCommand("select " + select);
        using var reader = command.ExecuteReader();
        for (Func<int, int> number = reader.GetInt32; reader.Read();)
            add(number, reader);
    }

    public ValueTask DisposeAsync() => _db.DisposeAsync();
}
