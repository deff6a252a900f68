using Bank.Tests.Running;
using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;
using static Microsoft.Playwright.Assertions;

namespace Bank.Tests.Http;

/// <summary>Statements and dates in a real browser.</summary>
[Collection(BrowserCollection.Name), Integration]
public sealed class StatementPageTests(Browser shared)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task A_month_of_the_shipped_journal_has_its_statement()
    {
        await DebianTool.RequireAsync("chromium", "chromium");
        using var folder = new TemporaryFolder();
        await folder.BankAsync("import", ShippedJournal.File, "--exit");
        await using var visit = await Visit.StartAsync(shared, await RunningBank.StartAsync(data: folder["data"]), "Europe/Berlin");

        await visit.SubmitAsync("statement", "Assets:US:BofA:Checking", "2024-03-31");

        var lines = visit.Page.Locator("#statement-lines li");
        await Expect(lines).ToHaveCountAsync(12);
        await Expect(lines.First).ToHaveTextAsync("Opening balance2024-03-017,982.11 USD");
        await Expect(lines.Nth(1)).ToContainTextAsync("2024-03-04\u22124.00 USD");
        await Expect(lines.Last).ToHaveTextAsync("Closing balance2024-03-316,291.33 USD");
        foreach (var events in (string[])["#entries li:first-child a", "#statement-lines li:nth-child(2) a"])
        {
            await visit.Page.ClickAsync(events);
            await Expect(visit.Page.Locator("main")).ToContainTextAsync("bank.entry-recorded.v1");
            Assert.Contains("streams/entry", visit.Page.Url, StringComparison.Ordinal);
            await visit.Page.GetByText("Back to the application").ClickAsync();
            await Expect(lines).ToHaveCountAsync(12);
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_payment_has_the_same_date_in_recent_entries_and_in_the_statement()
    {
        await DebianTool.RequireAsync("chromium", "chromium");
        var time = new SkippingTime();
        var year = time.GetUtcNow().Year + 1;
        time.Skip(new DateTimeOffset(year, 4, 1, 3, 47, 0, TimeSpan.Zero) - time.GetUtcNow());
        var bank = await RunningBank.StartAsync(services => services.AddSingleton<TimeProvider>(time));
        await Visit.AddAccountsAsync(bank);
        await using var visit = await Visit.StartAsync(shared, bank, "America/Los_Angeles");

        await visit.TransferAsync("10");
        await Expect(visit.Page.Locator("#entries time")).ToHaveTextAsync([$"{year}-03-31", $"{year}-03-31"]);
        await visit.SubmitAsync("statement", "bob", $"{year}-03-31");

        var line = visit.Page.Locator("#statement-lines li", new() { HasText = "Transfer from alice" });
        await Expect(line.Locator("time")).ToHaveTextAsync($"{year}-03-31");

        // If the bank's machine lacks the browser's zone, the whole page changes to UTC.
        await visit.Page.RouteAsync(url => url.Contains("Los_Angeles", StringComparison.Ordinal),
            route => route.ContinueAsync(new() { Url = route.Request.Url.Replace("Los_Angeles", "Nowhere", StringComparison.Ordinal) }));
        await visit.SubmitAsync("statement", "bob", $"{year}-04-30");
        await Expect(line.Locator("time")).ToHaveTextAsync($"{year}-04-01");
        await Expect(visit.Page.Locator("#entries time")).ToHaveTextAsync([$"{year}-04-01", $"{year}-04-01"]);
        await line.Locator("a").ClickAsync();
        await Expect(visit.Page.Locator(".trail b")).ToHaveCountAsync(2);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_long_statement_closes_only_at_its_end_and_never_stays_under_another_name()
    {
        await using var visit = await Visit.StartAsync(shared, async bank =>
        {
            foreach (var batch in Enumerable.Range(0, 201).Chunk(25))
                await Task.WhenAll(batch.Select(_ => PostAsync(bank, "2024-02-20")));
        });
        var page = visit.Page;
        var lines = page.Locator("#statement-lines li");

        await visit.SubmitAsync("statement", "bob", "2024-02-29");
        await Expect(lines).ToHaveCountAsync(201);
        await Expect(lines.Last).ToContainTextAsync("Fee");
        await PostAsync(visit.Bank, "2024-02-01");
        await page.ClickAsync("#statement-more");
        await Expect(lines.Nth(1)).ToContainTextAsync("2024-02-01");
        await page.ClickAsync("#statement-more");
        await Expect(lines).ToHaveCountAsync(204);
        await Expect(lines.Last).ToHaveTextAsync("Closing balance2024-02-29202.00 EUR");

        visit.Proxy.Hang();
        await visit.SubmitAsync("statement", "alice", "2024-02-29");
        await Expect(page.Locator("#statement-name")).ToHaveTextAsync("alice, 2024-02-01 to 2024-02-29");
        await Expect(lines).ToHaveCountAsync(0);
        await visit.SkipUntilAsync("#statement-status", "The bank did not answer.");
    }

    private static Task<Answer> PostAsync(RunningBank bank, string date) => bank.PostAsync("/entries", $$"""
        {"date":"{{date}}","description":"Fee","legs":[
          {"account":"alice","amount":"-1","currency":"EUR"},{"account":"bob","amount":"1","currency":"EUR"}]}
        """);
}
