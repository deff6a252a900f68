using Daybook.Servers.Debian;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

/// <summary>What holds on every page.</summary>
public sealed partial class PageTests
{
    private const string Zone = "Asia/Tokyo";
    private const string PageNames = "async () => Object.keys((await import(new URL('assets/dashboard.js', location.href))).pages)";

    // The texts, tooltips and fields that have north's prefix, or a time without the offset of the zone.
    private const string BadTexts = """
        () => [...document.querySelectorAll('body *')].filter(node => !node.closest('pre, .pick .mono')).flatMap(node => [
          node.title, node.ariaLabel, node.value, ...[...node.childNodes].map(child => child.nodeValue),
        ]).filter(text => typeof text === 'string'
          && /@tenant:north|(\d{4},? |-\d\d[T ])\d\d:\d\d:\d\d(?! UTC\+09:00|[.\d]* ?(Z|[+-]\d))/.test(text))
        """;

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Every_page_shows_zones_and_plain_keys_and_says_that_its_tenant_is_deleted()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await StartWithTenantsAsync(PlacementRule.Spread);
        var (accepted, rejected) = (new CommandId(Guid.NewGuid()), new CommandId(Guid.NewGuid()));
        await shop.Book.ForTenant("north").SendAsync(new Remind("ann", "trial", 5), accepted, new() { CorrelationId = "c" });
        await shop.Book.ForTenant("north").SendAsync(new Take("pen", 1), rejected, new() { CorrelationId = "c" });
        await shop.Book.Admin.DeleteTenantAsync("south").AsTask().WaitAsync(Wait.Limit);
        (string Address, string Loaded)[] visits =
        [
            ("", ".troubles li"), ("partitions/0", "td"), ("streams", ".names a"), ("streams/member%2Fann", ".state span"),
            ("as-of/stock%2F@tenant:north%2Fink/2999-01-01/UTC", ".state"), ("commands", "main:has(.rejected a) .recent a"),
            ($"commands/{accepted.InScopeOf("north")}", "main:has(.about a) .did"), ("keys/none", ".lead:has-text('No command')"),
            ($"commands/{rejected.InScopeOf("north")}", "main:has(.about a) .lead:has-text('rejected')"),
            ("rejections/stock%2F@tenant:north%2Fpen", "td"), ("timeline/c", ".timeline li"), ("timers", "td"),
            ("tenants", ".tenants li"), ("jobs", "td"), ("memory", "td"), ("dead-letters", ".troubles li"),
            ("documents/levels/stock%2Fink", "pre.state:visible"),
        ];
        var page = await browser.OpenAsync(new Uri(shop.Address, "?tenant=north"), zone: Zone);
        var names = await page.EvaluateAsync<string[]>(PageNames);
        Assert.Empty(names.Except(visits.Select(visit => visit.Address.Split('/')[0])));

        foreach (var (address, loaded) in visits)
        {
            await VisitAsync(page, address);
            await Expect(page.Locator(loaded).First).ToBeVisibleAsync();
            Assert.Empty((await page.EvaluateAsync<string[]>(BadTexts)).Select(text => $"{address}: {text}"));
        }
        await Expect(page.Locator("#notice")).ToBeHiddenAsync();
        Assert.Empty(browser.Complaints);

        await page.GotoAsync(new Uri(shop.Address, "?tenant=south").ToString());
        foreach (var name in names)
        {
            await VisitAsync(page, name);
            await Expect(page.Locator("#notice:visible")).ToContainTextAsync("Tenant south was deleted on");
        }
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Recent_rejections_show_users_and_aggregates_and_are_filtered_on_the_readers_clock()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(partitions: 1);
        var id = new CommandId(Guid.NewGuid());
        await shop.Book.SendAsync(new Move("ink", "pen", 1), id, new() { User = "amy" });
        await Task.WhenAll(Enumerable.Range(0, 25).Select(_ =>
            shop.Book.SendAsync(new Take("ink", 1), new CommandId(Guid.NewGuid()), new() { User = "bob" }).AsTask()));
        var time = (await shop.Book.FindCommandAsync(id))!.Time.ToOffset(TimeSpan.FromHours(9));
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/commands"), width: 400, zone: Zone);
        var list = page.GetByRole(AriaRole.Region, new() { Name = "Recently rejected" });
        await Expect(list.Locator("tbody tr").First).ToContainTextAsync("Takeby bob");

        await FilterAsync("amy", time.AddMinutes(1), null, "No matching rejections.");
        await FilterAsync("amy", time, time, "1 matching rejection.");
        await Expect(list.Locator("td")).ToContainTextAsync(["Moveby amy", "stock/ink, stock/pen", $"{time:HH':'mm':'ss} UTC+09:00"]);
        Assert.Empty(await page.EvaluateAsync<string[]>(SticksOut));
        await FilterAsync("", null, time.AddMinutes(-1), "No matching rejections.");
        await FilterAsync("bob", null, null, "20 matching rejections so far");
        await list.GetByRole(AriaRole.Button, new() { Name = "Search older records" }).ClickAsync();

        await Expect(list).ToContainTextAsync("25 matching rejections.");
        Assert.Empty(browser.Complaints);

        async Task FilterAsync(string user, DateTimeOffset? since, DateTimeOffset? until, string expected)
        {
            await list.GetByLabel("Sent by").FillAsync(user);
            await list.GetByLabel($"Since ({Zone})").FillAsync($"{since:yyyy-MM-dd'T'HH':'mm}");
            await list.GetByLabel($"Until ({Zone})").FillAsync($"{until:yyyy-MM-dd'T'HH':'mm}");
            await list.GetByRole(AriaRole.Button, new() { Name = "Filter" }).ClickAsync();
            await Expect(list).ToContainTextAsync(expected);
        }
    }

    /// <summary>Returns when the previous page is gone.</summary>
    private static async Task VisitAsync(IPage page, string address) => await page.EvaluateAsync(
        "address => { history.pushState(null, '', `#/${address}`); dispatchEvent(new HashChangeEvent('hashchange')); }", address);
}
