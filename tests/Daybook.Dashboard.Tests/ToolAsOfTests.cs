using System.Text.Json;
using Daybook.Cli.Tests;

namespace Daybook.Dashboard.Tests;

/// <summary><c>daybook aggregates as-of</c> on a node, and on its folder.</summary>
public sealed class ToolAsOfTests
{
    [Fact]
    public async Task Node_and_folder_show_the_same_past()
    {
        await using var shop = await RunningShop.StartAsync();
        await shop.SendAsync(new Order("pen", 1));
        for (var i = 0; i < 450; i++)
            await shop.SendAsync(new Order("ink", 1));
        await shop.SendAsync(new Move("ink", "pen", 50));
        await shop.SendAsync(new Order("cap", 1));
        var times = await shop.Book.Streams.ReadAsync(new StreamId("stock/ink")).Select(each => each.Metadata.Time).ToListAsync();

        await ExpectAsync(shop.Address.GetLeftPart(UriPartial.Authority));
        await shop.CloseAsync();
        await ExpectAsync(shop.Folder);

        async Task ExpectAsync(string book)
        {
            Assert.Equal([301, 1, null], await PiecesAsync(book, $"{times[300]:O}", "stock/ink", "stock/pen", "stock/cap"));
            Assert.Equal([51, 400], await PiecesAsync(book, $"{times[450]:O}", "stock/pen", "stock/ink"));
            Assert.Equal([1], await PiecesAsync(book, "2999-01-01", "stock/cap", "--time-zone", "Asia/Tokyo"));
            (string, string, string)[] bad = [("2999-01-01", "stock/inc", "no stream 'stock/inc'"), ("May", "stock/ink", "Use the form")];
            foreach (var (time, stream, message) in bad)
            {
                var (code, output) = await RunAsync(book, time, stream);
                Assert.Contains(message, output, StringComparison.Ordinal);
                Assert.Equal(2, code);
            }
        }
    }

    private static async Task<int?[]> PiecesAsync(string book, params string[] words) =>
    [
        .. JsonElement.Parse((await RunAsync(book, words)).Output).EnumerateArray().Select(row => row.GetProperty("state"))
            .Select(state => state.ValueKind == JsonValueKind.Null ? default(int?) : state.GetProperty("pieces").GetInt32()),
    ];

    private static Task<(int Code, string Output)> RunAsync(string book, params string[] words) =>
        InProcessTool.ToolAsync(["aggregates", "as-of", .. words, "--app", typeof(Stock).Assembly.Location, "--book", book]);
}
