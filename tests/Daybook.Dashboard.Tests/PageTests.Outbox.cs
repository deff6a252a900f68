using Daybook.Outboxes;
using Daybook.Servers.Debian;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

#pragma warning disable DAYBOOK900 // the test provides its own table

namespace Daybook.Dashboard.Tests;

/// <summary>The outbox's dead letters, for users with and without the stricter policy.</summary>
public sealed partial class PageTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Letters_of_the_outbox_are_shown_and_replayed_but_dropped_only_with_the_stricter_policy()
    {
        var browser = await shared.BlankAsync();
        await using var shop = await RunningShop.StartAsync(Users.Add, app => IrreversibleActionTests.Map(app),
            configure: book => OutboxTables.Register(book, "shop", new OutboxLetterTests.EmptyTable()));
        await shop.SendAsync(new Order("ink", 1));
        var possible = await OutboxLetterTests.AddLetterAsync(shop, new Take("ink", 1));
        var hopeless = await OutboxLetterTests.AddLetterAsync(shop, new Take("ink", 5));
        var page = await browser.OpenAsync(new Uri(shop.Address, "#/dead-letters"), user: "bob");
        var dialog = page.GetByRole(AriaRole.Dialog);

        await Expect(page.Locator(".troubles .why")).ToHaveTextAsync("The shop was closed.");
        await Expect(page.Locator(".troubles a")).ToHaveCountAsync(0); // their streams are in no journal
        await ActAsync(possible, "Replay", "The command is decided again", "Replay");
        await Expect(page.Locator(".troubles li")).ToHaveCountAsync(1);
        await ActAsync(hopeless, "Drop", "You are not allowed", "Close");

        await page.SetExtraHTTPHeadersAsync(new Dictionary<string, string> { [Users.Header] = "ada" });
        await page.ReloadAsync();
        await ActAsync(hopeless, "Drop", "its only copy", "Drop");

        await Expect(page.Locator(".lead")).ToHaveTextAsync("No dead letters.");
        Assert.Equal(new Stock(0, 1), (await shop.Book.ReadAsync<Stock>("ink")).State);
        Assert.Empty(browser.Complaints);

        async Task ActAsync(string stream, string action, string explanation, string reply)
        {
            await page.Locator(".troubles li", new() { HasText = stream }).GetByRole(AriaRole.Button, new() { Name = action }).ClickAsync();
            await Expect(dialog).ToContainTextAsync(explanation);
            await dialog.GetByRole(AriaRole.Button, new() { Name = reply }).ClickAsync();
            await Expect(dialog).ToHaveCountAsync(0);
        }
    }
}
