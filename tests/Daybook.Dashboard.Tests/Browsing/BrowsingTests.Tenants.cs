using Daybook.Servers.Debian;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests.Browsing;

/// <summary>The pages show and change only the tenant that they name.</summary>
public sealed partial class BrowsingTests
{
    private const string OfSouth = "belongs to tenant south, but the dashboard is limited to tenant north.";

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Parked_card_of_another_tenant_cannot_be_skipped_and_its_link_asks_for_a_switch()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await TwoTenants.StartAsync();
        await TwoTenants.ParkAsync(shop, shop.Book.ForTenant("south"));
        var page = await browser.OpenAsync(new Uri(shop.Address, "?tenant=north"), user: "ada");
        var dialog = page.GetByRole(AriaRole.Dialog);

        await Expect(page.Locator("#coverage:visible")).ToContainTextAsync("This page covers all tenants, not only north.");
        await Button(page, "Skip").ClickAsync();
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Skip" }).ClickAsync();
        await Expect(dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync(OfSouth);
        await Button(page, "Cancel").ClickAsync();

        await page.Locator(".troubles a", new() { HasText = "stock/@tenant:south/pen" }).ClickAsync();
        await Expect(page.Locator(".lead")).ToContainTextAsync(OfSouth);
        await Expect(page.Locator("main button, main pre")).ToHaveCountAsync(0);
        await Link(page, "Switch to tenant south").ClickAsync();
        await Button(page, "Delete…").ClickAsync();

        await Expect(dialog.Locator("h2")).ToHaveTextAsync("Delete stock/pen for tenant south?");
        await Expect(page.Locator("#tenant")).ToHaveValueAsync("south");
        Assert.Empty(await shop.ActionsAsync());
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Link_to_a_stream_of_no_tenant_does_not_open_the_tenants_stream_of_that_key()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(partitions: 1);
        await shop.Book.ForTenant("north").SendAsync(new Order("pen", 1), NewId());
        await TwoTenants.ParkAsync(shop, shop.Book);
        var page = await browser.OpenAsync(new Uri(shop.Address, "?tenant=north"));

        await page.Locator(".troubles a", new() { HasText = "stock/pen" }).ClickAsync();

        await Expect(page.Locator(".state")).ToContainTextAsync("\"pieces\": 13");
        await Expect(page.Locator("#tenant")).ToHaveValueAsync("");
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Commands_timelines_past_states_and_tenants_show_nothing_of_another_tenant()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await TwoTenants.StartAsync();
        var page = await browser.OpenAsync(new Uri(shop.Address, $"#/timeline/{TwoTenants.Correlation}/south"), user: "ada");
        await Expect(page.Locator(".timeline li")).ToHaveCountAsync(2);

        await page.Locator("#tenant").FillAsync("north");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("main").GetByLabel("Tenant")).ToHaveValueAsync("north");
        await Expect(page.Locator(".timeline li")).ToHaveCountAsync(0);
        string[] addresses =
        [
            $"timeline/{TwoTenants.Correlation}/south", $"commands/{TwoTenants.Accepted.InScopeOf("south")}",
            $"commands/{TwoTenants.Rejected.InScopeOf("south")}", "as-of/stock%2F@tenant:south%2Fink/2999-01-01/UTC",
            "rejections/stock%2F@tenant:south%2Fink",
        ];
        foreach (var address in addresses)
        {
            await VisitAsync(page, shop, "?tenant=north#/tenants");
            await Expect(page.Locator(".tenants li b")).ToHaveTextAsync(["north"]);
            await VisitAsync(page, shop, $"?tenant=north#/{address}");
            await Expect(page.Locator("main [role=status]"))
                .ToContainTextAsync("tenant south, but the dashboard is limited to tenant north.");
            await Expect(page.Locator("main :is(pre, li, td, dd)")).ToHaveCountAsync(0);
        }
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Search_without_a_tenant_offers_the_tenants_and_a_mistyped_one_is_unknown()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(partitions: 1);
        await shop.Book.ForTenant("north").SendAsync(new Order("ink", 1), NewId());
        await shop.Book.ForTenant("north").SendAsync(new Take("ink", 2), NewId());
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/streams"));

        await page.GetByLabel("Find streams").FillAsync("ink");
        await Expect(page.Locator(".empty")).ToHaveTextAsync("No stream outside the tenants has that key or prefix.");
        await Link(page, "north").ClickAsync();
        await Expect(page.Locator(".names a")).ToHaveTextAsync(["stock/ink"]);
        await Expect(page.GetByLabel("Find streams")).ToHaveValueAsync("ink");
        (string Address, string Found)[] lookups =
        [
            ("rejections/stock%2Fink", "td:has-text('sold-out')"), ("streams/stock%2Fink", ".events li"),
            ("as-of/stock%2Fink/2999-01-01/UTC", ".state"), ("documents/levels/stock%2Fink", ".state:has-text('Pieces')"),
        ];
        foreach (var (address, found) in lookups)
        {
            await VisitAsync(page, shop, $"./#/{address}");
            await Expect(page.Locator(".choice")).ToContainTextAsync("choose a tenant: north.");
            await Link(page, "north").ClickAsync();
            await Expect(page.Locator(found)).ToBeVisibleAsync();
        }

        await VisitAsync(page, shop, "./#/rejections/stock%2Fink/North");
        await Expect(page.Locator(".lead")).ToContainTextAsync("Unknown tenant: the book has no streams of 'North'.");
        await VisitAsync(page, shop, "?tenant=nort#/streams");
        await Expect(page.Locator(".empty")).ToContainTextAsync("Unknown tenant");
        await Link(page, "Dead letters").ClickAsync();
        await Expect(page.Locator("#notice:visible")).ToContainTextAsync("Unknown tenant: the book has no streams of 'nort'.");
    }
}
