using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers.Debian;
using static Daybook.Cli.Tests.InProcessTool;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

/// <summary>The pages and the tool, limited to one tenant of a running book.</summary>
public sealed partial class PageTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Tenant_limits_every_list_and_its_plain_keys_are_found()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await StartWithTenantsAsync(PlacementRule.Spread);
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/streams"));
        await Expect(page.Locator(".names a")).ToHaveCountAsync(6);

        await page.GetByLabel("Tenant", new() { Exact = true }).FillAsync("north");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".names a")).ToHaveTextAsync(["member/ann", "stock/ink"]);
        await page.GetByLabel("Find streams").FillAsync("ink");
        await Expect(page.Locator(".names a")).ToHaveTextAsync(["stock/ink"]);
        await page.GetByLabel("Find streams").FillAsync("member/a");
        await Expect(page.Locator(".names a")).ToHaveTextAsync(["member/ann"]);

        await page.GotoAsync(new Uri(shop.Address, "?tenant=north#/streams/stock%2Fink").ToString());
        await Expect(page.Locator("h1")).ToHaveTextAsync("ink");
        await Expect(page.Locator(".state")).ToContainTextAsync("\"pieces\": 7");
        await page.GotoAsync(new Uri(shop.Address, "?tenant=north#/as-of/stock%2Fink/2999-01-01/UTC").ToString());
        await Expect(page.Locator(".groups .state")).ToContainTextAsync("\"pieces\": 7");

        await FollowAsync(page, "Commands");
        await Expect(page.Locator(".recent tbody tr")).ToHaveCountAsync(3);
        await Expect(page.Locator(".rejected tbody tr")).ToHaveCountAsync(1);
        await FollowAsync(page, "Timers");
        await Expect(page.Locator(".lead")).ToHaveTextAsync("1 pending timer for tenant north.");
        await Expect(page.Locator("tbody tr")).ToHaveTextAsync(["member/annrenewSilencein 7 days"]);
        await FollowAsync(page, "Dead letters");
        await Expect(page.Locator(".troubles a")).ToHaveTextAsync(["stock/ink · 1"]);

        await page.GetByLabel("Tenant", new() { Exact = true }).FillAsync("");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".troubles a")).ToHaveCountAsync(3);
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Tool_takes_the_plain_keys_of_a_tenant_through_a_node()
    {
        await using var shop = await StartWithTenantsAsync(PlacementRule.ByTenant());
        string[] node = ["--book", shop.Address.GetLeftPart(UriPartial.Authority), "--token", "ada"];

        Assert.Contains("\"pieces\": 7", await NorthAsync(0, "aggregates show stock/ink"), StringComparison.Ordinal);
        Assert.Contains("\"pieces\": 7", await NorthAsync(0, "aggregates as-of 2999-01-01 stock/ink"), StringComparison.Ordinal);
        Assert.Contains("stock/@tenant:north/ink", await NorthAsync(0, "streams list"), StringComparison.Ordinal);
        Assert.Contains("member/@tenant:north/ann", await NorthAsync(0, "events find"), StringComparison.Ordinal);
        Assert.Contains("stock/@tenant:north/ink", await NorthAsync(1, "dead-letters list"), StringComparison.Ordinal);
        Assert.Contains("Dropped 1 of 1", await NorthAsync(0, "dead-letters drop refuse stock/ink"), StringComparison.Ordinal);
        Assert.Contains("Dropped 0 of 0", await NorthAsync(0, "dead-letters drop refuse --all"), StringComparison.Ordinal);
        Assert.Contains("A node cannot export a tenant", await NorthAsync(2, "export"), StringComparison.Ordinal);
        await NorthAsync(0, "transactions list");
        Assert.Equal(2, (await shop.GetAsync("api/dead-letters")).GetArrayLength());
        Assert.Equal(3, (await shop.GetAsync("api/streams?tenant=north")).GetProperty("streams").GetArrayLength());

        async Task<string> NorthAsync(int expected, string command)
        {
            var (code, output) = await ToolAsync([.. command.Split(' '), "--tenant", "north", .. node]);
            Assert.True(code == expected && !output.Contains("south", StringComparison.Ordinal), $"{command}: {code}: {output}");
            return output;
        }
    }

    /// <summary>North, south and no tenant have the same keys, and each a timer, a rejection and a dead letter.</summary>
    private static async Task<RunningShop> StartWithTenantsAsync(PlacementRule rule)
    {
        var shop = await RunningShop.StartWithOperatorAsync(
            book => book.AddHandlers(typeof(MemberHandlers)).AddTimers().AddReaction<Refuse>().UsePlacement(rule));
        foreach (var (scope, number) in new[] { (shop.Book.ForTenant("south"), 5), (shop.Book.ForTenant("north"), 7), (shop.Book, 9) })
        {
            object[] commands =
                [new Order("ink", number), new Take("ink", 100), new Join("ann", "a@b"), new Remind("ann", "renew", number)];
            foreach (var command in commands)
            {
                await scope.SendAsync(command, new CommandId(Guid.NewGuid()));
                var sent = DateTime.UtcNow;
                await Wait.UntilAsync(() => DateTime.UtcNow > sent.AddMilliseconds(1), "the clock has moved");
            }
        }
        await Wait.UntilAsync(async () => (await shop.GetAsync("api/dead-letters")).GetArrayLength() == 3, "the orders were given up");
        return shop;
    }

    [Reaction("refuse")]
    private sealed class Refuse : IReaction
    {
        public RetryPolicy Retry { get; } = new() { Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Ordered;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("The carrier is closed.");
    }
}
