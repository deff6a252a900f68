using Daybook;
using Daybook.Embedded;
using Daybook.Native;

// Places one more order in the book of a folder, and shows what is in it. The items are named and stocked once:
// their commands have the same ids in each run.
var builder = new DaybookBuilder().AddModel<ShopModel>().AddProjection<SalesOfOrders, Sales>().AddTimers().UseEmbedded(args[0])
    .Configure(options => options.SnapshotEvery = 1);
await using var book = await builder.OpenAsync();

var pen = new ItemId(new Guid("11111111-1111-1111-1111-111111111111"));
var brush = new ItemId(new Guid("22222222-2222-2222-2222-222222222222"));
await SendAsync("name pen", new NameItem(pen, "pen", Size.Small));
await SendAsync("name brush", new NameItem(brush, "pen", Size.Large));
await SendAsync("stock pens", new Stock(pen, 10));
var orders = (await book.ReadAsync<Customer>("ann")).State?.Orders ?? 0;
await SendAsync($"order {orders}", new PlaceOrder($"order-{orders}", "ann", [pen], new Dictionary<string, int> { ["bag"] = 1 }));

await SendAsync("pick", new Pick(new("ann", 1), pen));
Console.WriteLine(await book.QueryAsync<string>(new BasketContent(new("ann", 1))));
Console.WriteLine((await book.ReadAsync<Item>(pen)).State);
Console.WriteLine((await book.ReadAsync<Customer>("ann")).State);
Console.WriteLine((await book.ReadAsync<Order>("order-0")).State?.Total);
while ((await book.ReadModel<Sales>().GetAsync("all"))?.Reminders != orders + 1)
    await Task.Delay(10);
Console.WriteLine((await book.ReadModel<Sales>().Query().NumberedPageAsync(1, 10)).Items[0].Value);

async Task SendAsync<TCommand>(string id, TCommand command)
    where TCommand : notnull => Console.WriteLine(await book.SendAsync(command, CommandId.From("shop", id)) switch
    {
        Outcome.Accepted accepted => $"{id}: accepted {accepted.Result}".TrimEnd(),
        Outcome.Rejected rejected => $"{id}: rejected {rejected.Reason}",
        var other => $"{id}: {other}",
    });
