using System.Text.RegularExpressions;
using Daybook.Cli.Tests;
using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Daybook.Dashboard.Tests.RejectedCommandTests;
using static Microsoft.Playwright.Assertions;

namespace Daybook.Dashboard.Tests.Browsing;

/// <summary>What the pages say about removed and personal data.</summary>
public sealed partial class BrowsingTests
{
    private const string Address = "ann@example.org";

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Open_pages_drop_what_somebody_else_redacts_or_deletes()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartWithOperatorAsync(partitions: 1);
        var id = NewId();
        await shop.Book.SendAsync(new Order("ink", 424242), id, new() { CorrelationId = "cart", User = "amy" });
        var stream = await OpenAsync("streams/stock%2Fink", "424242");
        var past = await OpenAsync("as-of/stock%2Fink/2999-01-01/UTC", "424242");
        var command = await OpenAsync($"commands/{id}", "424242");
        var timeline = await OpenAsync("timeline/cart", "sent by amy");

        await ActAsync(shop, "redact",
            """{"stream":"stock/ink","versions":[1],"fields":[{"path":"pieces","replacement":"7"}],"reason":"typo","force":true}""");
        foreach (var page in new[] { stream, past, command })
        {
            await Expect(page.Locator("main")).ToContainTextAsync("\"pieces\": 7");
            await Expect(page.Locator("main")).Not.ToContainTextAsync("424242");
        }

        await ActAsync(shop, "delete-aggregates", """{"streams":["stock/ink"],"force":true}""");
        await Expect(stream.Locator(".lead")).ToContainTextAsync("stock/ink was deleted on");
        await Expect(past.Locator("main [role=status]")).ToContainTextAsync("stock/ink was deleted on");
        await Expect(command.Locator(".lead")).ToContainTextAsync("Its events were removed with a deleted aggregate.");
        await Expect(timeline.Locator(".lead")).ToContainTextAsync("No command with this correlation id was found.");
        foreach (var page in new[] { stream, past, command })
            await Expect(page.Locator("main")).Not.ToContainTextAsync("pieces");
        await Expect(stream.Locator("#live")).ToHaveTextAsync("live");

        async Task<IPage> OpenAsync(string address, string shown)
        {
            var page = await browser.OpenAsync(new Uri(shop.Address, $"#/{address}"));
            await Expect(page.Locator("main")).ToContainTextAsync(shown);
            return page;
        }
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Personal_detail_has_a_button_and_leaves_open_pages_when_it_is_forgotten()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(partitions: 1, configure: book => book.AddHandlers(typeof(ReaderHandlers)));
        await shop.SendAsync(new Subscribe("17", Address));
        await shop.SendAsync(new Subscribe("17", Address));
        var stream = await browser.OpenAsync(new Uri(shop.Address, "#/streams/reader%2F17"));
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/rejections/reader%2F17"));

        await page.Locator(".rejected a.mono").ClickAsync();
        await Expect(page.Locator(".lead")).ToContainTextAsync("It was rejected: subscribed. The detail contains personal data.");
        await Expect(page.Locator("main")).Not.ToContainTextAsync(Address);
        await Button(page, "Show detail").ClickAsync();
        await Expect(page.Locator(".lead")).ToHaveTextAsync($"It was rejected: subscribed. The address is {Address}.");
        await Expect(stream.Locator(".state")).ToContainTextAsync(Address);

        await shop.Services.GetRequiredService<IPersonalData>().ForgetAsync(new StreamId("reader/17"));

        await Expect(page.Locator("main")).Not.ToContainTextAsync(Address);
        await Expect(stream.Locator(".state")).ToContainTextAsync("\"email\": null");
        await Expect(stream.Locator("main")).Not.ToContainTextAsync(Address);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Deleted_aggregate_and_the_rejections_that_named_it_say_what_happened()
    {
        const string Removed = "Its reason was removed with a deleted aggregate.";
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartWithOperatorAsync(partitions: 2);
        var ordered = await shop.SendAsync(new Order("ink", 1));
        await shop.SendAsync(new Order("pen", 1));
        await shop.SendAsync(new Move("pen", "ink", 5));
        await ActAsync(shop, "delete-aggregates", """{"streams":["stock/ink"],"force":true}""");
        await shop.SendAsync(new Take("ink", 1));
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/rejections/stock%2Fpen"));

        await Expect(page.Locator(".rejected td")).ToContainTextAsync(["Move", Removed]);
        await Link(page, "Commands").ClickAsync();
        await Expect(page.Locator(".rejected td")).ToContainTextAsync(["Take", "aggregate-deleted", "Move", Removed]);
        await page.Locator(".rejected a.mono").Last.ClickAsync();
        await Expect(page.Locator(".lead")).ToHaveTextAsync($"It was rejected. {Removed}");
        await VisitAsync(page, shop, $"#/commands/{ordered.CommandId}");
        await Expect(page.Locator(".about dd")).ToContainTextAsync(["Order", "Deleted", "Removed with a deleted aggregate"]);

        await VisitAsync(page, shop, "#/streams/stock%2Fink");
        await Expect(page.Locator(".lead")).ToHaveTextAsync(DeletedByAda());
        await VisitAsync(page, shop, "#/streams/stock%2Finc");
        await Expect(page.Locator(".lead")).ToHaveTextAsync("This stream has no events.");
        var (_, output) = await InProcessTool.ToolAsync("rejections", "stock/pen", "--book", $"{shop.Address}");
        Assert.Contains("its reason was removed with a deleted aggregate", output, StringComparison.Ordinal);
        Assert.Empty(browser.Complaints);
    }

    [GeneratedRegex(@"^stock/ink was deleted on \d+ \w+ \d{4}.* by ada\. ")]
    private static partial Regex DeletedByAda();

    /// <summary>Starts a removal, and waits for its end.</summary>
    private static async Task ActAsync(RunningShop shop, string action, string body)
    {
        using var response = await shop.ActAsync(action, body);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        await Wait.UntilAsync(async () => (await shop.GetAsync("api/removals")).GetArrayLength() == 0, "the removal has ended");
    }
}
