using Daybook.Servers.Debian;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

/// <summary>The page in a real browser.</summary>
[Integration]
public sealed partial class PageTests(SharedBrowser shared) : IClassFixture<SharedBrowser>
{
    // All that reaches beyond the page, but for what scrolls in a region of its own.
    private const string SticksOut = """
        () => [...document.querySelectorAll('main *, header *')].filter(node => {
          const box = node.getBoundingClientRect();
          return box.width > 0 && !node.closest('svg') && (box.right > innerWidth + 1 || box.left < -1);
        }).map(node => node.outerHTML.slice(0, 120))
          .concat(document.documentElement.scrollWidth > innerWidth ? ['the page scrolls sideways'] : [])
        """;

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Search_that_ran_out_of_time_goes_on_until_it_finds_a_stream()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync();
        await shop.SendAsync(new Order("ink", 5));
        var page = await browser.OpenAsync(shop.Address);
        await page.RouteAsync(address => address.EndsWith("api/streams?search=", StringComparison.Ordinal),
            route => route.FulfillAsync(new() { ContentType = "application/json", Body = """{ "streams": [], "next": "0.0" }""" }));

        await page.GotoAsync(new Uri(shop.Address, "#/streams").ToString());

        await Expect(page.Locator(".names a")).ToHaveTextAsync("stock/ink");
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task First_look_shows_no_rate_that_is_not_known_yet()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync();
        var first = await shop.Client.GetStringAsync("api/overview");
        var page = await browser.OpenAsync(new Uri("about:blank"));
        await page.RouteAsync("**/api/overview", route => route.FulfillAsync(new() { ContentType = "application/json", Body = first }));

        await page.GotoAsync(shop.Address.ToString());

        await Expect(page.Locator("#live.on")).ToBeVisibleAsync();
        await Expect(page.Locator("main")).Not.ToContainTextAsync("NaN");
        await Expect(page.Locator(".charts")).Not.ToContainTextAsync("–"); // before a label, it would read as a minus sign
        await Expect(page.Locator(".lead")).ToContainTextAsync("owns 4 partitions.");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Stream_is_found_and_followed_back_in_time_by_keyboard()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync();
        foreach (var pieces in new[] { 5, 7, 11 })
            await shop.SendAsync(new Order("ink", pieces));
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/streams"));

        await page.Keyboard.TypeAsync("ink");
        await page.GetByRole(AriaRole.Link, new() { Name = "stock/ink" }).PressAsync("Enter");
        await Expect(page.Locator(".state .new").First).ToContainTextAsync("\"pieces\": 23");
        await page.GetByRole(AriaRole.Slider).PressAsync("ArrowLeft");

        await Expect(page.Locator(".state .new").First).ToContainTextAsync("\"pieces\": 12");
        await Expect(page.Locator(".state .gone").First).ToContainTextAsync("\"pieces\": 5");
        await page.GetByRole(AriaRole.Link, new() { Name = "Show command" }).ClickAsync();
        await Expect(page.Locator(".trail li")).ToContainTextAsync("stock/ink · 2");
        Assert.Empty(browser.Complaints);
        Assert.All(browser.Requests,
            request => Assert.Contains(request.Scheme == "data" ? "data" : shop.Address.Authority, request.ToString(),
                StringComparison.Ordinal));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task List_of_thousands_of_partitions_has_only_the_rows_in_sight()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(partitions: 2000);
        var page = await browser.OpenAsync(shop.Address);
        var list = page.GetByRole(AriaRole.Region, new() { Name = "Partitions" }).Last;
        await Expect(list.Locator("tr[aria-rowindex='2']")).ToHaveCountAsync(1);

        await list.EvaluateAsync("node => node.scrollTop = node.scrollHeight");

        await Expect(list.Locator("tr[aria-rowindex='2001']")).ToBeVisibleAsync();
        Assert.InRange(await list.Locator("tr").CountAsync(), 10, 100);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public Task Nothing_sticks_out_of_the_narrowest_page() => Nothing_sticks_out_of_the_page(320);

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData(400)]
    [InlineData(1280)]
    public async Task Nothing_sticks_out_of_the_page(int width)
    {
        var browser = await shared.BlankAsync();
        await using var shop = await StartWithMembersAsync(partitions: 4);
        var name = new string('x', 150);
        await SendAsync(shop, new Join(name, "x@example.org"), new Remind(name, name, 1));
        await shop.SendAsync(new Order(name, 5));
        await shop.SendAsync(new Order(name, 13));
        await shop.SendAsync(new Take($"no{name}", 1));
        foreach (var (address, seen) in new[] { ("", ".troubles li"), ("#/streams", ".names a"),
            ($"#/streams/stock%2F{name}", ".state .new"), ("#/commands", "main:has(.rejected a) .recent a"), ("#/timers", "td"),
            ("#/partitions/0", "td") })
        {
            var page = await browser.OpenAsync(new Uri(shop.Address, address), width);
            await Expect(page.Locator(seen).First).ToBeVisibleAsync();
            Assert.Empty(await page.EvaluateAsync<string[]>(SticksOut));
            await page.CloseAsync(); // an open page keeps polling and drawing
        }
    }
}
