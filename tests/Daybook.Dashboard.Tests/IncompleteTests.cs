using Daybook.Cli;
using Daybook.Core.Features;
using Daybook.Embedded;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Dashboard.Tests;

/// <summary>A read model that lacks expired events, as an operator sees and accepts it.</summary>
public sealed class IncompleteTests
{
    [Fact]
    public async Task Incomplete_read_model_is_shown_until_the_tool_accepts_it()
    {
        using var folder = new TemporaryFolder();
        await using (var first = await Place(new DaybookBuilder().AddHandlers(typeof(StockHandlers))).OpenAsync())
        {
            for (var i = 0; i < 3; i++)
                await first.SendAsync(new Order("ink", 1), new CommandId(Guid.NewGuid()));
        }
        var expiring = Place(new DaybookBuilder().AddHandlers(typeof(StockHandlers)))
            .WithRetention(r => r.Category<Stock>(Retention.Last(1)));
        await using (var second = await expiring.OpenAsync())
            await second.Expiry!.WorkAsync(rests: false, default);
        await using var shop = await RunningShop.StartWithOperatorAsync(book => Place(book), partitions: 2);
        var projections = shop.Services.GetRequiredService<IProjections>();
        await Wait.UntilAsync(() => projections.Status.Any(status => status.IsIncomplete), "the read model was rebuilt");

        var halted = Assert.Single((await shop.GetAsync("api/overview")).GetProperty("halted").EnumerateArray());
        Assert.True(halted.GetProperty("isIncomplete").GetBoolean());
        Assert.Contains("without deleted events", await RunAsync("status"), StringComparison.Ordinal);

        await RunAsync("accept");

        Assert.DoesNotContain(projections.Status, status => status.IsIncomplete);
        Assert.Contains("\"accept\"", Assert.Single(await shop.ActionsAsync()), StringComparison.Ordinal);

        DaybookBuilder Place(DaybookBuilder book) => book.UseEmbedded(folder.Path).Configure(o => o.Partitions = 2);

        async Task<string> RunAsync(string verb)
        {
            using var output = new StringWriter();
            string[] words = ["projections", verb, "levels", "--book", shop.Address.GetLeftPart(UriPartial.Authority), "--token", "ada"];
            Assert.True(await DaybookTool.RunAsync(words, _ => null, output, output) == 0, output.ToString());
            return output.ToString();
        }
    }
}
