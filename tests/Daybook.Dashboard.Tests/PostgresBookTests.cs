using System.Text.Json;
using Daybook.Cli.Tests;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;

namespace Daybook.Dashboard.Tests;

/// <summary>The dashboard of a book that is stored in PostgreSQL.</summary>
[Integration]
public sealed class PostgresBookTests
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Dashboard_and_tool_show_the_same_book_and_no_bookies()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var shop = await RunningShop.StartAsync(
            configure: book => book.UsePostgres(server.ConnectionString, options => options with { RequiresFsync = false }));
        for (var i = 0; i < 10; i++)
            await shop.SendAsync(new Order($"item{i % 3}", 20));

        foreach (var route in (string[])["overview", "partitions", "partitions/0", "parts", "projections", "records/0", "categories"])
            Assert.NotEqual(JsonValueKind.Null, (await shop.GetAsync($"api/{route}")).ValueKind);
        var copies = await shop.GetAsync("api/ledgers");
        Assert.False(copies.TryGetProperty("ledgers", out var checkedLedgers) && checkedLedgers.ValueKind != JsonValueKind.Null);

        var stored = await InProcessTool.ToolAsync("streams", "read", "stock/item1", "--json", "--book", server.ConnectionString);
        Assert.True(stored.Code == 0, stored.Output);
        Assert.Equal(stored, await InProcessTool.ToolAsync("streams", "read", "stock/item1", "--json", "--book", $"{shop.Address}"));
        await shop.Book.SendAsync(new Move("item0", "item1", 999), new CommandId(Guid.NewGuid()), new() { CorrelationId = "c" });
        foreach (var words in (string[][])[["rejections", "stock/item1"], ["timeline", "c"]])
        {
            var found = await InProcessTool.ToolAsync([.. words, "--book", server.ConnectionString]);
            Assert.True(found.Code == 0 && found.Output.Contains("sold-out", StringComparison.Ordinal), found.Output);
            Assert.Equal(found, await InProcessTool.ToolAsync([.. words, "--book", $"{shop.Address}"]));
        }
        var projections = await InProcessTool.ToolAsync("projections", "status", "--book", server.ConnectionString);
        Assert.True(projections.Code == 0 && projections.Output.Contains("levels", StringComparison.Ordinal), projections.Output);
    }
}
