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
        await Wait.UntilAsync(() => projections.Status.Any(status => status.IsIncomplete), "the build parks");

        var halted = Assert.Single((await shop.GetAsync("api/overview")).GetProperty("halted").EnumerateArray());
        Assert.True(halted.GetProperty("isIncomplete").GetBoolean());
        Assert.Contains("daybook projections accept levels", await RunAsync("status", exitCode: 1), StringComparison.Ordinal);

        await RunAsync("accept", exitCode: 0);

        await Wait.UntilAsync(() => projections.Status.All(status => status is { State: ProjectionState.Running, Lag: 0 }), "it runs");
        Assert.DoesNotContain(projections.Status, status => status.IsIncomplete);
        Assert.Contains("\"accept\"", Assert.Single(await shop.ActionsAsync()), StringComparison.Ordinal);

        DaybookBuilder Place(DaybookBuilder book) => book.UseEmbedded(folder.Path).Configure(o => o.Partitions = 2);

        async Task<string> RunAsync(string verb, int exitCode)
        {
            using var output = new StringWriter();
            string[] words = ["projections", verb, "levels", "--book", shop.Address.GetLeftPart(UriPartial.Authority), "--token", "ada"];
            Assert.True(await DaybookTool.RunAsync(words, _ => null, output, output) == exitCode, output.ToString());
            return output.ToString();
        }
    }
}
