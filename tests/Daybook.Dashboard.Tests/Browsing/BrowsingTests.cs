using Daybook.Servers.Debian;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests.Browsing;

/// <summary>What surrounds every page: access, sign-in, addresses, dialogs and relative times.</summary>
[Integration]
public sealed partial class BrowsingTests(SharedBrowser shared) : IClassFixture<SharedBrowser>
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Reader_learns_why_there_are_no_actions()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(Users.Add, app =>
        {
            app.MapDaybookDashboard(configure: options => options.ActionPolicy = Users.Operators);
            app.MapDaybookDashboard("/plain");
        }, partitions: 1);

        var page = await browser.OpenAsync(new Uri(shop.Address, "#/dead-letters"), user: "<b>bob");
        await Expect(page.Locator("#access"))
            .ToContainTextAsync("signed in as <b>bob. Actions need a user who satisfies the policy 'operators'");
        await page.GotoAsync(new Uri(shop.Address, "/plain/").ToString());
        await Expect(page.Locator("#access")).ToContainTextAsync("set ActionPolicy in MapDaybookDashboard");

        Assert.Contains("you are not signed in", $"{await shop.GetAsync("api/access")}", StringComparison.Ordinal);
        shop.Client.DefaultRequestHeaders.Add(Users.Header, "ada");
        Assert.Equal("{}", await shop.Client.GetStringAsync("api/access"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Expired_sign_in_is_named_and_a_failed_page_claims_nothing()
    {
        var browser = await shared.BlankAsync();
        var status = StatusCodes.Status503ServiceUnavailable;
        await using var shop = await RunningShop.StartAsync(partitions: 1, map: app =>
        {
            app.Use((context, next) =>
            {
                if (Volatile.Read(ref status) is not (> 0 and var code)
                    || !context.Request.Path.StartsWithSegments("/dashboard/api", StringComparison.Ordinal))
                    return next(context);
                context.Response.StatusCode = code;
                context.Response.Headers.Location = "/login";
                return Task.CompletedTask;
            });
            app.MapDaybookDashboard();
        });
        var page = await browser.OpenAsync(shop.Address);
        await Expect(page.Locator("#live")).ToContainTextAsync("HTTP 503");
        await Expect(page.GetByText("The book has no projections.")).ToBeHiddenAsync();

        Volatile.Write(ref status, StatusCodes.Status302Found);
        await Expect(page.Locator("#sign-in:visible")).ToContainTextAsync("Your sign-in has expired.");
        await Expect(page.Locator("main")).ToBeHiddenAsync();
        Volatile.Write(ref status, 0);
        await page.GetByRole(AriaRole.Link, new() { Name = "Streams" }).ClickAsync();
        await Expect(page.Locator("main .empty:visible")).ToHaveTextAsync("The book has no streams yet.");

        Volatile.Write(ref status, StatusCodes.Status401Unauthorized);
        await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Sign in again" })).ToBeVisibleAsync();
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Skip_link_stays_on_the_page_Back_closes_a_dialog_and_odd_addresses_show_a_page()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartWithOperatorAsync(partitions: 1);
        await shop.SendAsync(new Order("50%", 1));
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/jobs"), user: "ada");
        await Expect(page.Locator("h1")).ToHaveTextAsync("Jobs");

        await page.GetByRole(AriaRole.Link, new() { Name = "Skip to content" }).PressAsync("Enter");
        await Expect(page.Locator("main")).ToBeFocusedAsync();
        Assert.EndsWith("#/jobs", page.Url, StringComparison.Ordinal);

        await page.EvaluateAsync("location.hash = '#/streams/stock%2F50%25'");
        await Button(page, "Delete…").ClickAsync();
        await Expect(page.GetByRole(AriaRole.Dialog)).ToBeVisibleAsync();
        await page.GoBackAsync();
        await Expect(page.Locator("h1")).ToHaveTextAsync("Jobs");
        await Expect(page.Locator("dialog")).ToHaveCountAsync(0);

        await page.EvaluateAsync("location.hash = '#/streams/100%'");
        await page.ReloadAsync();
        await Expect(page.Locator("h1")).ToHaveTextAsync("100%");
        await page.EvaluateAsync("location.hash = '#/constructor'");
        await Expect(page.Locator("h1")).ToHaveTextAsync("All is well");
        Assert.Empty(browser.Complaints);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Relative_times_keep_running()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(partitions: 1);
        await shop.SendAsync(new Order("ink", 1));
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/streams"));

        await ExpectLaterAsync(".names time", "3 h ago");
        await page.Locator(".names a").ClickAsync();
        await ExpectLaterAsync(".events time", "6 h ago");

        async Task ExpectLaterAsync(string time, string expected)
        {
            await Expect(page.Locator(time)).ToBeVisibleAsync();
            await page.EvaluateAsync("() => { const now = Date.now; Date.now = () => now() + 3 * 3_600_000; }");
            await Expect(page.Locator(time)).ToHaveTextAsync(expected);
        }
    }

    private static ILocator Button(IPage page, string name) => page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private static ILocator Link(IPage page, string name) => page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    private static async Task VisitAsync(IPage page, RunningShop shop, string address) =>
        await page.GotoAsync(new Uri(shop.Address, address).AbsoluteUri);

    private static CommandId NewId() => new(Guid.NewGuid());
}
