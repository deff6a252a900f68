using Daybook.Servers.Debian;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

public sealed partial class PageTests
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Skew_and_crossing_share_are_shown_for_the_book_and_its_partitions()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await SkewTests.StartSkewedAsync();
        var page = await browser.OpenAsync(shop.Address);

        await Expect(page.Locator(".distribution")).ToContainTextAsync("Placement: prefix :. Skew: partition 2 had 3.0 × the mean");
        await Expect(page.Locator(".distribution")).ToContainTextAsync("25 % of commands crossed partitions.");
        await Expect(page.Locator("tr[aria-rowindex='4']")).ToContainTextAsync("3.0 ×33.3 %");
        Assert.Empty(await page.EvaluateAsync<string[]>(SticksOut));
        await page.Locator("a[href='#/partitions/2']").ClickAsync();
        await Expect(page.Locator(".lead")).ToContainTextAsync("3.0 × the mean, and 33.3 % of them cross partitions.");
        Assert.Empty(browser.Complaints);
    }
}
