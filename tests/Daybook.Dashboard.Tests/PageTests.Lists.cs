using Daybook.Servers.Debian;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests;

/// <summary>What the pages show before anything is typed.</summary>
public sealed partial class PageTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Pages_show_what_happened_before_they_were_opened_without_the_engines_rows()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await StartWithMembersAsync(partitions: 1);
        await SendAsync(shop, new Order("ink", 1), new Order("pen", 1), new Join("ann", "ann@example.org"), new Remind("ann", "renew", 30),
            new Remind("ann", "trial", 5), new Remind("ann", "survey", 1), new Remind("ann", "renew", 9), new Silence("ann", "survey"));
        var rejected = await shop.SendAsync(new Take("ink", 1000));

        var page = await browser.OpenAsync(new Uri(shop.Address, "#/streams"));
        await Expect(page.Locator(".groups h2")).ToHaveTextAsync(["member", "stock"]);
        await Expect(page.Locator(".names a")).ToHaveTextAsync(["member/ann", "stock/pen", "stock/ink"]);
        await page.Keyboard.TypeAsync("member.");
        await Expect(page.Locator(".names a")).ToHaveTextAsync(["member.email/=7767020e10b13c19ec5ca04bc8da184b"]);

        await FollowAsync(page, "Commands");
        await Expect(page.Locator("[aria-label$='by type'] tbody tr", new() { HasText = "Takerejected" })).ToBeVisibleAsync();
        await Expect(page.Locator(".recent a")).ToContainTextAsync(["cancelled", "shop.joined.v1", "shop.ordered.v1", "shop.ordered.v1"]);
        await Expect(page.Locator(".rejected tbody tr")).ToContainTextAsync($"Take{rejected.CommandId.Value}sold-out");
        await page.Locator(".rejected a.mono").ClickAsync();
        await Expect(page.Locator(".lead")).ToHaveTextAsync("It was rejected: sold-out.");
        await page.GotoAsync($"{page.Url}/personal");
        await Expect(page.Locator(".lead")).ToContainTextAsync("It was rejected: sold-out. The detail contains personal data.");

        await FollowAsync(page, "Timers");
        await Expect(page.Locator(".lead")).ToHaveTextAsync("2 pending timers.");
        await Expect(page.Locator("tbody tr")).ToHaveTextAsync(["member/anntrialSilencein 5 days", "member/annrenewSilencein 9 days"]);
        await FollowAsync(page, "member/ann");
        await Expect(page.Locator("[aria-label='Pending timers'] tbody tr"))
            .ToHaveTextAsync(["trialSilencein 5 days", "renewSilencein 9 days"]);

        await page.RouteAsync("**/api/history", route => route.FulfillAsync(new()
        {
            ContentType = "application/json",
            Body = $$"""{ "seconds": [[40000, 0, 0, 1, 2], {{string.Join(',', Enumerable.Repeat("null", 179))}}] }""",
        }));
        await FollowAsync(page, "Overview");
        await Expect(page.Locator(".chart").First).ToContainTextAsync("50,000");
        await Expect(page.Locator("[aria-label='Projections and reactions'] td:first-child"))
            .ToHaveTextAsync(["levelsv1", "refillreaction"]);

        await page.Locator("a[href='#/partitions/0']").ClickAsync();
        await Expect(page.Locator("[aria-label='Projections'] tbody tr")).ToHaveCountAsync(2);
        Assert.Empty(browser.Complaints);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Failed_timer_is_shown_with_its_whole_error_on_a_narrow_page()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(configure: book => book.AddHandlers(typeof(RestockHandlers)).AddTimers());
        await SendAsync(shop, new Restock("ink"));

        var page = await browser.OpenAsync(shop.Address, width: 400);

        await Expect(page.Locator(".troubles .why")).ToContainTextAsync("503");
        Assert.True(await page.Locator(".troubles .why").EvaluateAsync<bool>("node => node.scrollHeight <= node.clientHeight"));
        await Expect(page.Locator("[aria-label='Projections and reactions'] td:first-child"))
            .ToHaveTextAsync(["levelsv1", "failed_timersreaction", "refillreaction"]);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Large_book_shows_its_newest_stream_first_and_finds_old_timers_on_request()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await StartWithMembersAsync(partitions: 1);
        await SendAsync(shop, new Join("ann", "ann@example.org"), new Remind("ann", "renew", 30), new Remind("ann", "trial", 5));
        await Task.WhenAll(Enumerable.Range(0, 8000).Select(i => shop.SendAsync(new Order($"item{i}", 1))));
        await SendAsync(shop, new Silence("ann", "trial"), new Order("newest", 1));

        var page = await browser.OpenAsync(new Uri(shop.Address, "#/streams"));
        await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Load more" })).ToBeVisibleAsync();
        await Expect(page.Locator(".names a").First).ToHaveTextAsync("stock/newest");

        await FollowAsync(page, "Timers");
        await Expect(page.Locator(".lead")).ToHaveTextAsync("No pending timers in the last 8,000 records.");
        await page.GetByRole(AriaRole.Button, new() { Name = "Search older records" }).ClickAsync();
        await Expect(page.Locator(".lead")).ToHaveTextAsync("1 pending timer.");
        await Expect(page.Locator("tbody tr")).ToContainTextAsync("renew");

        await SendAsync(shop, new Remind("ann", "survey", 1));
        await page.GetByRole(AriaRole.Button, new() { Name = "Refresh" }).ClickAsync();
        await Expect(page.Locator("tbody tr")).ToContainTextAsync("survey");
    }

    private static Task<RunningShop> StartWithMembersAsync(int partitions) =>
        RunningShop.StartAsync(partitions: partitions, configure: book => book.AddHandlers(typeof(MemberHandlers)).AddTimers());

    /// <summary>The browser orders by milliseconds, so each command gets one of its own.</summary>
    private static async Task SendAsync(RunningShop shop, params object[] commands)
    {
        foreach (var command in commands)
        {
            await shop.SendAsync(command);
            var sent = DateTime.UtcNow;
            await Wait.UntilAsync(() => DateTime.UtcNow > sent.AddMilliseconds(1), "the clock has moved");
        }
    }

    private static Task FollowAsync(IPage page, string link) => page.GetByRole(AriaRole.Link, new() { Name = link }).First.ClickAsync();

    public sealed record Restock(string Item);

    public sealed record CallSupplier(string Item);

    public static class RestockHandlers
    {
        public static Decision Handle(Restock c, Stock? item, CommandContext context) =>
            Decision.Emit(new Ordered(1)).Schedule(new CallSupplier(c.Item), context.Time, "call");

        public static Decision Handle(CallSupplier c, Stock item) =>
            throw new InvalidOperationException($"{string.Concat(Enumerable.Repeat("The supplier did not respond. ", 8))}Status 503.");
    }
}
