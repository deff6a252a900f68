using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests.Browsing;

/// <summary>Long and busy streams.</summary>
public sealed partial class BrowsingTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Open_stream_gets_every_event_of_a_burst_or_marks_the_rest()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(partitions: 1);
        await OrderAsync(shop, 2);
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/streams/stock%2Fink"));
        await ExpectChosenAsync(page, "2");

        await OrderAsync(shop, 200);
        await ExpectChosenAsync(page, "202");
        await Expect(page.Locator(".events .n")).ToHaveTextAsync(Enumerable.Range(1, 202).Reverse().Select(version => $"{version}"));

        await Button(page, "First").ClickAsync();
        await ExpectChosenAsync(page, "1");
        await page.RouteAsync("**/api/events*", route => route.AbortAsync()); // so that the page sees the burst as a whole
        await OrderAsync(shop, 600);
        await page.UnrouteAllAsync();
        await Button(page, "600 later events").ClickAsync();
        await Expect(Button(page, "550 later events")).ToBeVisibleAsync();
        await Expect(page.Locator(".events li")).ToHaveCountAsync(252);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Any_version_or_date_of_a_long_stream_is_one_step_away()
    {
        var browser = await shared.BlankAsync();
        var time = new SkippingTime();
        await using var shop = await RunningShop.StartAsync(host => host.Services.AddSingleton<TimeProvider>(time), partitions: 1);
        await OrderAsync(shop, 700);
        var day = $"{time.GetUtcNow().AddDays(1):yyyy-MM-dd}";
        time.Skip(TimeSpan.FromDays(2));
        await OrderAsync(shop, 801);
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/streams/stock%2Fink/3"), zone: "UTC");
        var remark = page.Locator(".jump + p");

        await ExpectChosenAsync(page, "3");
        await Expect(page.Locator(".chosen")).ToBeInViewportAsync();
        await Expect(page.Locator(".state .new").First).ToContainTextAsync("\"pieces\": 3");
        await Expect(Button(page, "1,494 later events")).ToBeVisibleAsync();
        await GoAsync(day);
        await ExpectChosenAsync(page, "701");
        await GoAsync("1,200");
        await ExpectChosenAsync(page, "1,200");
        await page.GetByRole(AriaRole.Slider).PressAsync("Home");
        await ExpectChosenAsync(page, "1");
        await Button(page, "Latest").ClickAsync();
        await ExpectChosenAsync(page, "1,501");
        await VisitAsync(page, shop, $"#/streams/stock%2Fink/{day}");
        await ExpectChosenAsync(page, "701");

        await GoAsync("2027-02-31");
        await Expect(remark).ToContainTextAsync("'2027-02-31' is not a version or a date.");
        await GoAsync("9999");
        await Expect(remark).ToContainTextAsync("The stream has only 1,501 events.");
        await GoAsync("2024-03-31");
        await Expect(remark).ToContainTextAsync("Nothing was recorded before 31 Mar 2024");
        await GoAsync("2999-01-01 14:00");
        await Expect(remark).ToContainTextAsync("The stream has no event since 1 Jan 2999");
        Assert.Empty(browser.Complaints);

        async Task GoAsync(string place)
        {
            await page.GetByLabel("Go to a version or date").FillAsync(place);
            await page.Keyboard.PressAsync("Enter");
        }
    }

    private static async Task OrderAsync(RunningShop shop, int count) =>
        await Task.WhenAll(Enumerable.Range(0, count).Select(_ => shop.SendAsync(new Order("ink", 1))));

    private static Task ExpectChosenAsync(IPage page, string version) => Expect(page.Locator(".chosen .n")).ToHaveTextAsync(version);
}
