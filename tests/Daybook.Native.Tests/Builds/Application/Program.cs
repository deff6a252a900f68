using System.Text.Json;
using Daybook;
using Daybook.Embedded;
using Daybook.Plugins;
using Daybook.Postgres;
using Daybook.Servers;
using Shop;

// Loads a folder of plugins, or sells once more in each of the given books. The log goes to the standard error.
if (JsonSerializer.IsReflectionEnabledByDefault && args is ["plugins", var plugins])
{
    await using var host = await new DaybookBuilder().UseMemory().AddPlugins(plugins).OpenAsync();
    Console.WriteLine(host.GetPlugins().List.Single().Commands.Single());
    return;
}
foreach (var place in args)
{
    var builder = JsonSerializer.IsReflectionEnabledByDefault
        ? new DaybookBuilder().AddHandlersFrom<Till>()
        : new DaybookBuilder().AddModel<TillModel>();
    builder = Path.IsPathRooted(place) ? builder.UseEmbedded(place) : builder
        .UsePostgres(place, options => options with { RequiresFsync = false })
        .UsePostgresProjections(place, options => options with { Json = TillModel.Default.Options });
    using var log = new LogLines();
    await using var book = await builder.AddProjection<Receipts, Receipt>()
        .Configure(options => (options.Partitions, options.SnapshotEvery) = (1, 1)).OpenAsync(logging: log);
    Console.WriteLine(await SellAsync(book));
    foreach (var line in log.Lines)
        Console.Error.WriteLine($"{place} {line}");
}

static async Task<string> SellAsync(Book book)
{
    var sales = (await book.ReadAsync<Till>("front")).State?.Sales ?? 0;
    for (var count = 1; count <= sales + 1; count++) // all but the last are retries of other builds' commands
    {
        var outcome = await book.SendAsync(new Sell("front", 10, count), CommandId.From("till", $"{count}"));
        if (outcome is not Outcome.Accepted accepted)
            return $"{outcome}";
        await book.Projections.WaitForAsync("receipts", accepted.Position);
    }
    var receipts = book.ReadModel<Receipt>().Query();
    return $"{(await book.ReadAsync<Till>("front")).State}, tax {await receipts.SumAsync(receipt => (long?)receipt.Tax)}, " +
        $"large {await receipts.Where(receipt => receipt.IsLarge).CountAsync()}, " +
        $"above 10: {await receipts.Where(receipt => receipt.Total > 10).CountAsync()}";
}
