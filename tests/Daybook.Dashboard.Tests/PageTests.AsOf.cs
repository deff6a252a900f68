using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

public sealed partial class PageTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task States_are_shown_as_of_a_time_and_the_address_keeps_the_question()
    {
        var browser = await shared.BlankAsync();
        var time = new SkippingTime();
        await using var shop = await RunningShop.StartAsync(host => host.Services.AddSingleton<TimeProvider>(time));
        await shop.SendAsync(new Order("ink", 5));
        var day = $"{time.GetUtcNow():yyyy-MM-dd}";
        time.Skip(TimeSpan.FromDays(1));
        await shop.SendAsync(new Order("ink", 7));
        await shop.SendAsync(new Order("pen", 1));
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/streams/stock%2Fink"), width: 360);

        await page.GetByRole(AriaRole.Link, new() { Name = "State as of a time" }).ClickAsync();
        await Expect(page.GetByLabel("Aggregates")).ToHaveValueAsync("stock/ink");
        await page.GetByLabel("Aggregates").FillAsync("stock/ink\nstock/pen");
        await page.GetByLabel("Date").FillAsync(day);
        await page.GetByLabel("Time zone").FillAsync("UTC");
        await page.GetByRole(AriaRole.Button, new() { Name = "Show states" }).ClickAsync();
        await Expect(page.Locator(".groups .head p")).ToHaveTextAsync(["version 1 of 2", "did not exist yet"]);
        await page.ReloadAsync();

        await Expect(page.GetByLabel("State of stock/ink")).ToContainTextAsync("\"pieces\": 5");
        Assert.Empty(await page.EvaluateAsync<string[]>(SticksOut));
        Assert.Empty(browser.Complaints);
        await page.GetByLabel("Aggregates").FillAsync("stock/inc");
        await page.GetByLabel("Time zone").PressAsync("Enter");
        await Expect(page.Locator("main [role=status]")).ToHaveTextAsync("There is no stream 'stock/inc' in this book.");
    }
}
