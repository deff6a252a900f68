using Daybook.Servers.Debian;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

public sealed partial class PageTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Memory_page_shows_who_holds_what()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(partitions: 2);
        using var grant = IBookHost.Of(shop.Book)!.Local!.Engine.Plan.Account.Holder("upload").Take(12 << 20, 12 << 20);

        var page = await browser.OpenAsync(shop.Address);
        await FollowAsync(page, "Memory");

        await Expect(page.Locator("main tr", new() { HasText = "upload" })).ToContainTextAsync("12 MiB");
    }
}
