using System.Net;
using Daybook.Reactions;
using Daybook.Servers.Debian;
using Daybook.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests.Troubles;

public sealed partial class TroubleTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Four_clicks_replay_150_dead_letters_of_one_cause_and_one_tenant()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartWithOperatorAsync(book => book.AddReaction<Ship>(), store: book => book.UseMemory());
        await OrderAsync(shop, "north", Enumerable.Range(1, 150).SelectMany(n => new[] { new Order($"item{n}", 1), new Order("pen", 2) }));
        await OrderAsync(shop, "south", [new Order("item1", 1)]);
        shop.Superstition.IsHeld = false;
        var page = await browser.OpenAsync(new Uri(shop.Address, "?tenant=north"), user: "ada");
        await page.EvaluateAsync("() => { window.clicks = 0; addEventListener('click', () => window.clicks++, true); }");
        var refused = page.Locator(".cause", new() { HasText = "The carrier refuses" });
        var dialog = page.GetByRole(AriaRole.Dialog);

        await page.GetByRole(AriaRole.Link, new() { Name = "Dead letters", Exact = true }).ClickAsync();
        await Expect(page.Locator(".cause h2")).ToHaveTextAsync(["150 dead letters of ship", "150 dead letters of ship"]);
        await Expect(page.Locator(".cause a")).ToHaveTextAsync(
            [.. Enumerable.Range(1, 10).Select(n => $"stock/pen · {n}"), .. Enumerable.Range(1, 10).Select(n => $"stock/item{n} · 1")]);
        await Button(refused, "Replay all 150").ClickAsync();
        await Expect(dialog.Locator("h2")).ToHaveTextAsync("Replay 150 dead letters of ship for tenant north?");
        await Button(dialog, "Replay").ClickAsync();
        await Expect(dialog.GetByRole(AriaRole.Status)).ToHaveTextAsync("Replayed 150 of 150.");
        await Button(dialog, "Close").ClickAsync();

        await Expect(page.Locator(".cause .why")).ToHaveTextAsync("FormatException: The <b>address</b> is missing.");
        Assert.InRange(await page.EvaluateAsync<int>("() => window.clicks"), 1, 4);
        int[] sizes = [2, 1];
        Assert.Equal(sizes, await page.EvaluateAsync<int[]>("""
            async errors => (await import('./assets/causes.js'))
              .byCause(errors.map((error, version) => ({ reaction: 'ship', stream: 'stock/pen', version, error })))
              .map(group => group.letters.length)
            """, (string[])["Order 7 got status 401.", "Order 8 got status 503.", "Order 9 got status 503."]));
        shop.Client.DefaultRequestHeaders.Add("Daybook-Tenant", "north");
        using var foreign = await shop.ActAsync("replay", """{"reaction":"ship","stream":"stock/@tenant:south/item1","version":1}""");
        Assert.Equal(HttpStatusCode.Forbidden, foreign.StatusCode);
        var left = await shop.Services.GetRequiredService<IDeadLetters>().ListAsync();
        Assert.Equal(["stock/@tenant:north/pen 150", "stock/@tenant:south/item1 1"],
            left.CountBy(letter => letter.Stream.Value).Select(each => $"{each.Key} {each.Value}").Order(StringComparer.Ordinal));
        Assert.Empty(browser.Complaints);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Dead_letters_are_paged_filtered_and_named_and_a_group_replay_stops_each_stream_at_its_first_failure()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartWithOperatorAsync(book => book.AddReaction<Ship>(), store: book => book.UseMemory());
        await OrderAsync(shop, "north", [.. Enumerable.Repeat(new Order("pen", 2), 12), new Order("ink", 2), new Order("ink", 1)]);
        var page = await browser.OpenAsync(new Uri(shop.Address, "?tenant=north#/dead-letters"), width: 400, user: "ada");
        var main = page.Locator("main");
        var dialog = page.GetByRole(AriaRole.Dialog);

        await Button(main, "Next letters").ClickAsync();
        await Expect(page.Locator(".cause a")).ToHaveTextAsync(["stock/pen · 10", "stock/pen · 11", "stock/pen · 12", "stock/ink · 2"]);
        Assert.False(await page.EvaluateAsync<bool>("() => document.documentElement.scrollWidth > innerWidth"));
        await Button(main, "Drop stock/pen · 11").ClickAsync();
        await Expect(dialog.Locator("h2")).ToHaveTextAsync("Drop stock/pen · 11 from ship?");
        await Button(dialog, "Cancel").ClickAsync();
        await ActOnAllAsync("Replay", "these 14", "Replayed 0 of 14. 2 failed again. 12 were not tried.");

        await page.GetByLabel("Filter dead letters").FillAsync("STOCK/pen");
        await Expect(page.Locator("main .lead")).ToHaveTextAsync("12 of 14 dead letters for tenant north match the filter.");
        await ActOnAllAsync("Drop", "all 12", "Dropped 12 of 12.");
        await page.GetByLabel("Filter dead letters").FillAsync("");

        await Expect(page.Locator(".cause a")).ToHaveTextAsync(["stock/ink · 1", "stock/ink · 2"]);
        Assert.Empty(browser.Complaints);

        async Task ActOnAllAsync(string verb, string which, string result)
        {
            await Button(main, $"{verb} {which}").ClickAsync();
            await Button(dialog, verb).ClickAsync();
            await Expect(dialog.GetByRole(AriaRole.Status)).ToHaveTextAsync(result);
            await Button(dialog, "Close").ClickAsync();
        }
    }

    private static async Task OrderAsync(RunningShop shop, string tenant, IEnumerable<Order> orders)
    {
        foreach (var order in orders)
            await shop.Book.ForTenant(tenant).SendAsync(order, new CommandId(Guid.NewGuid()));
        await shop.Book.WaitUntilSettledAsync();
    }
}
