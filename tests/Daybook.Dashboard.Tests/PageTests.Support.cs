using Daybook.Servers.Debian;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

/// <summary>The pages of the support desk.</summary>
public sealed partial class PageTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Text_key_leads_to_its_command_its_timeline_and_the_rejections_of_its_aggregate()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await SupportDesk.StartAsync();
        await shop.ReserveAsync("north");

        var page = await browser.OpenAsync(new Uri(shop.Address, "#/commands/reserve%2F1"), width: 400);
        await Expect(page.Locator(".lead")).ToContainTextAsync("enter the user and the tenant");
        await page.GetByLabel("User").FillAsync("amy");
        await page.Locator("main").GetByLabel("Tenant").FillAsync("north");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".about dd")).ToContainTextAsync([":", "Reserve", "stock/@tenant:north/ink", "amy", "north", "cart/7"]);
        Assert.Empty(await page.EvaluateAsync<string[]>(SticksOut));

        await FollowAsync(page, "cart/7");
        await Expect(page.Locator(".lead")).ToHaveTextAsync("4 commands, 2 rejected.");
        await Expect(page.Locator(".timeline li").First).ToContainTextAsync("Reserve sent by amy");
        await Expect(page.Locator(".timeline li").First).ToContainTextAsync("Timer 'collect' set for");
        await Expect(page.Locator(".timeline [data-depth='1']", new() { HasText = "Collect sent by the timer 'collect'" }))
            .ToContainTextAsync("Rejected: closed. The shop is closed.");
        await Expect(page.Locator(".timeline [data-depth='1']", new() { HasText = "Move sent by a reaction" }))
            .ToContainTextAsync(["shop.taken.v1", "Rejected: sold-out."]);
        Assert.Empty(await page.EvaluateAsync<string[]>(SticksOut));

        await FollowAsync(page, "stock/@tenant:north/ink");
        await FollowAsync(page, "Rejections");
        await Expect(page.Locator(".lead")).ToHaveTextAsync("2 rejections within the command retention.");
        await Expect(page.Locator(".rejected tbody tr", new() { HasText = "sold-out" })).ToContainTextAsync("stock/@tenant:north/depot");
        Assert.Empty(browser.Complaints);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Rejections_are_found_by_a_tenants_plain_key_and_older_ones_on_request()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync();
        var north = shop.Book.ForTenant("north");
        await north.SendAsync(new Order("pen", 1), new CommandId(Guid.NewGuid()));
        await Task.WhenAll(Enumerable.Range(0, 120).Select(_ =>
            north.SendAsync(new Take("<b>ink", 1), new CommandId(Guid.NewGuid()), new() { User = "amy" }).AsTask()));
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/commands"));

        await FollowAsync(page, "the rejections of an aggregate");
        await page.GetByLabel("Stream", new() { Exact = true }).FillAsync("stock/<b>ink");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".lead")).ToHaveTextAsync("No rejections outside the tenants, within the command retention.");
        await page.Locator("main").GetByLabel("Tenant").FillAsync("north");
        await page.GetByRole(AriaRole.Button, new() { Name = "Find" }).ClickAsync();
        await Expect(page.Locator(".lead")).ToHaveTextAsync("The latest 100 rejections.");
        await page.GetByRole(AriaRole.Button, new() { Name = "Show older" }).ClickAsync();

        await Expect(page.Locator(".rejected tbody tr")).ToHaveCountAsync(120);
        await Expect(page.Locator(".rejected tbody tr").First).ToContainTextAsync("Takeby amy");
        await page.Locator(".rejected a.mono").First.ClickAsync();
        await Expect(page.Locator(".about")).ToContainTextAsync("stock/@tenant:north/<b>ink");
        Assert.Empty(browser.Complaints);
    }
}
