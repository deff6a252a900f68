using System.Text.Json.Nodes;
using Daybook.Servers.Debian;
using Bank.Tests.Running;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Bank.Tests.Http;

/// <summary>The page in a real browser.</summary>
[Collection(BrowserCollection.Name), Integration]
public sealed class PageTests(Browser shared)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task A_transfer_made_on_the_page_changes_balances_entries_and_throughput()
    {
        await using var bank = await BankWithAccountsAsync();
        var browser = await shared.BlankAsync();
        var page = await browser.NewPageAsync();
        page.SetDefaultTimeout(60_000);
        await page.GotoAsync(bank.Address.ToString());
        await Expect(page.Locator("#live")).ToHaveTextAsync("live");
        await Expect(Amount(page, "alice")).ToHaveTextAsync("1,000.50");

        await TransferAsync(page, "400.25");

        await Expect(page.Locator("#answer")).ToHaveTextAsync("Done.");
        await Expect(Amount(page, "alice")).ToHaveTextAsync("600.25");
        await Expect(Amount(page, "bob")).ToHaveTextAsync("400.25");
        await Expect(page.Locator("#entries li").First).ToContainTextAsync("Transfer");
        await Expect(page.Locator("#entries li").First).ToContainTextAsync("\u2212400.25 EUR");
        await Expect(page.Locator("#trial")).ToHaveTextAsync("0");
        await Expect(page.Locator("#movements")).ToHaveTextAsync("2");
        await Expect(page.Locator("#total")).ToHaveTextAsync("4 since the start");

        await ExpectWorkingExamplesAsync(page);
        await ExpectLookOfDashboardAsync(page);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task A_refusal_is_shown_with_its_reason_and_nothing_moves()
    {
        await using var bank = await BankWithAccountsAsync();
        var browser = await shared.BlankAsync();
        var page = await browser.NewPageAsync();
        page.SetDefaultTimeout(60_000);
        await page.GotoAsync(bank.Address.ToString());

        await TransferAsync(page, "4000");

        await Expect(page.Locator("#answer.bad")).ToHaveTextAsync("Account 'alice' holds 1000.50 EUR, less than 4000 EUR.");
        await Expect(Amount(page, "alice")).ToHaveTextAsync("1,000.50");
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task A_balance_that_changes_after_its_movement_was_counted_is_shown()
    {
        await using var bank = await BankWithAccountsAsync();
        var browser = await shared.BlankAsync();
        var page = await browser.NewPageAsync();
        await page.RouteAsync("**/stats", async route =>
        {
            var stats = JsonNode.Parse((await bank.GetAsync("/stats")).Body.GetRawText())!;
            (stats["accounts"], stats["movements"], stats["lag"]) = (2, 2, 0);
            await route.FulfillAsync(new() { ContentType = "application/json", Body = stats.ToJsonString() });
        });
        await page.GotoAsync(bank.Address.ToString());
        await Expect(Amount(page, "bob")).ToHaveTextAsync("0");

        await bank.PostAsync("/deposits", """{"account":"bob","currency":"EUR","amount":"7"}""");

        await Expect(Amount(page, "bob")).ToHaveTextAsync("7");
        await page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.IgnoreErrors });
    }

    private static async Task ExpectWorkingExamplesAsync(IPage page)
    {
        await Expect(page.Locator("input:not([placeholder], [type=date])")).ToHaveCountAsync(0);
        await Expect(page.Locator("#transfer [name=to]")).ToHaveAttributeAsync("placeholder", "e.g. bob");
        foreach (var form in (string[])["deposit", "withdraw", "transfer", "open"])
        {
            await page.ClickAsync($"[data-form={form}]");
            await page.ClickAsync("#example");
            await page.ClickAsync($"#{form} button");
            await Expect(page.Locator("#answer")).ToHaveTextAsync("Done.");
        }
        await Expect(Amount(page, "bob")).ToHaveTextAsync("410.25");
    }

    private static async Task ExpectLookOfDashboardAsync(IPage page)
    {
        const string Look = """
            () => {
              const style = getComputedStyle(document.documentElement);
              return ['font-family', 'font-size', '--paper', '--raised', '--ink', '--soft', '--line', '--accent', '--wash', '--bad']
                .map(name => style.getPropertyValue(name));
            }
            """;
        var bank = await page.EvaluateAsync<string[]>(Look);
        await page.GetByRole(AriaRole.Link, new() { Name = "Look inside" }).ClickAsync();
        await page.WaitForURLAsync(url => url.Contains("/dashboard/", StringComparison.Ordinal));
        Assert.Equal(await page.EvaluateAsync<string[]>(Look), bank);
    }

    private static ILocator Amount(IPage page, string account) => page.Locator($"tr[data-key='{account}/EUR'] .amount");

    private static async Task TransferAsync(IPage page, string amount)
    {
        await page.FillAsync("#transfer [name=from]", "alice");
        await page.FillAsync("#transfer [name=to]", "bob");
        await page.FillAsync("#transfer [name=amount]", amount);
        await page.FillAsync("#transfer [name=currency]", "EUR");
        await page.ClickAsync("#transfer button");
    }

    private static async Task<RunningBank> BankWithAccountsAsync()
    {
        await DebianTool.RequireAsync("chromium", "chromium");
        var bank = await RunningBank.StartAsync();
        await bank.PostAsync("/accounts", """{"account":"alice","currencies":["EUR"]}""");
        await bank.PostAsync("/accounts", """{"account":"bob","currencies":["EUR"]}""");
        await bank.PostAsync("/deposits", """{"account":"alice","currency":"EUR","amount":"1000.50"}""");
        return bank;
    }
}
