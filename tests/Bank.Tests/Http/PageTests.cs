using System.Text.RegularExpressions;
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
    public async Task A_transfer_made_on_the_page_changes_the_figures_and_links_to_its_events()
    {
        await using var visit = await Visit.StartAsync(shared);
        var page = visit.Page;
        await Expect(visit.Balance("alice")).ToHaveTextAsync("1,000.50");

        await visit.TransferAsync("400.25");

        await Expect(visit.Sent).ToHaveTextAsync(["Done: transfer of 400.25 EUR from alice to bob."]);
        await Expect(visit.Balance("alice")).ToHaveTextAsync("600.25");
        await Expect(visit.Balance("bob")).ToHaveTextAsync("400.25");
        await Expect(page.Locator("#entries li").First).ToContainTextAsync("Transfer");
        await Expect(page.Locator("#entries li").First).ToContainTextAsync("\u2212400.25 EUR");
        await Expect(page.Locator("#trial")).ToHaveTextAsync("0");
        await Expect(page.Locator("#movements")).ToHaveTextAsync("2");
        await Expect(page.Locator("#total")).ToHaveTextAsync("4 since the start");
        foreach (var link in (string[])["#inside", "#entries li:first-child a"])
        {
            await page.ClickAsync(link);
            await Expect(page.Locator(".trail b")).ToHaveTextAsync([new Regex("bank.transfer-"), new Regex("bank.transfer-")]);
            await page.GetByRole(AriaRole.Link, new() { Name = "Back to the application" }).ClickAsync();
            await Expect(visit.Sent).ToHaveCountAsync(1);
        }

        await ExpectWorkingExamplesAsync(visit);
        await ExpectLookOfDashboardAsync(page);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task The_dashboard_has_no_way_back_to_another_origin()
    {
        await using var visit = await Visit.StartAsync(shared);
        foreach (var (back, links) in new[] { ("/", 1), ($"//{visit.Bank.Address.Authority}/", 0), ("javascript:void(0)", 0) })
        {
            await visit.Page.GotoAsync($"{visit.Proxy.Address}dashboard/?back={Uri.EscapeDataString(back)}");
            await Expect(visit.Page.Locator(".back")).ToHaveCountAsync(links);
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_refusal_marks_its_field_and_says_what_to_type()
    {
        const string Digits = "Type the amount in digits, without commas or spaces, such as 1250.50.";
        const string Decimals = "EUR has 2 decimals. Type an amount such as 1250.50.";
        const string Missing = "There is no account 'nobody'. Choose an account from the list, or open it first.";
        const string Codes = "is not a currency. Type codes in capitals, separated by commas, such as USD, EUR.";
        (string Form, string Values, string Field, string Sentence)[] refusals =
        [
            ("transfer", "alice|bob|abc|EUR", "amount", Digits),
            ("transfer", "alice|bob|1,000|EUR", "amount", Digits),
            ("transfer", "alice|bob|1.234|EUR", "amount", Decimals),
            ("transfer", "alice|bob|0|EUR", "amount", "Type an amount greater than zero."),
            ("transfer", "alice|bob|4000|EUR", "amount",
                "Account 'alice' holds 1000.50 EUR, less than 4000.00 EUR. Type a smaller amount."),
            ("transfer", "alice|alice|1|EUR", "to", "The money comes from 'alice'; choose another account to send it to."),
            ("transfer", "alice|nobody|1|EUR", "to", Missing),
            ("transfer", "alice|bob|1|usd", "currency", "'usd' is not a currency; write USD."),
            ("deposit", "bob|1.000|EUR", "amount", Decimals),
            ("open", "carol|usd", "currencies", $"'usd' {Codes}"),
            ("open", "carol|USD EUR", "currencies", $"'USD EUR' {Codes}"),
            ("open", "carol|EUR, UDS", "currencies", $"'UDS' {Codes}"),
            ("statement", "nobody", "account", Missing),
        ];
        await using var visit = await Visit.StartAsync(shared);

        foreach (var (form, values, field, sentence) in refusals)
        {
            await visit.SubmitAsync(form, values.Split('|'));
            await Expect(visit.Page.Locator($"#{form} [name={field}][aria-invalid=true]")).ToHaveAccessibleDescriptionAsync(sentence);
        }

        Assert.Equal("0", await visit.HeldByBobAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Amounts_have_the_decimals_of_their_currency()
    {
        await using var visit = await Visit.StartAsync(shared, async bank =>
        {
            await bank.PostAsync("/accounts", """{"account":"carol","currencies":["EUR","FUND","JPY","KWD"]}""");
            foreach (var money in (string[])["1.000 EUR", "2.500 EUR", "1234.5678 FUND", "18500.00 JPY", "2 KWD"])
            {
                var parts = money.Split(' ');
                await bank.PostAsync("/deposits", $$"""{"account":"carol","amount":"{{parts[0]}}","currency":"{{parts[1]}}"}""");
            }
        });

        await Expect(visit.Page.Locator("tr[data-key^=carol] .amount")).ToHaveTextAsync(["3.50", "1,234.5678", "18,500", "2.000"]);
        await Expect(visit.Page.Locator("#entries .figure"))
            .ToHaveTextAsync(["2.000 KWD", "18,500 JPY", "1,234.5678 FUND", "2.50 EUR", "1.00 EUR", "1,000.50 EUR"]);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Arrow_keys_move_between_tabs_and_new_accounts_and_older_entries_can_be_found()
    {
        await using var visit = await Visit.StartAsync(shared, bank => Task.WhenAll(Enumerable.Range(0, 45).Select(i =>
            bank.PostAsync("/entries", $$"""
                {"date":"2024-02-29","description":"","legs":[{"account":"m{{i}}","amount":"0","currency":"EUR"}]}
                """))));
        var page = visit.Page;

        await page.FocusAsync("[data-form=transfer]");
        foreach (var (key, form) in new[] { ("ArrowRight", "deposit"), ("Home", "transfer"), ("ArrowLeft", "open") })
        {
            await page.Keyboard.PressAsync(key);
            await Expect(page.Locator($"[data-form={form}][aria-selected=true]")).ToBeFocusedAsync();
            await Expect(page.Locator($"#{form}")).ToBeVisibleAsync();
        }

        await page.FillAsync("#filter", "alice");
        await visit.SubmitAsync("open", "zoe", "USD");
        await Expect(page.Locator("tr.revealed")).ToHaveAttributeAsync("data-key", "zoe/USD");
        await page.GetByText("Show the account").ClickAsync();
        await Expect(page.Locator("tr.revealed")).ToBeInViewportAsync();

        await Expect(page.Locator("#entries li")).ToHaveCountAsync(40);
        await page.ClickAsync("#entries-more");
        await Expect(page.Locator("#entries li")).ToHaveCountAsync(46);
        await Expect(page.Locator("#entries-more")).ToBeHiddenAsync();
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Another_clients_payment_is_shown_without_polling()
    {
        await using var visit = await Visit.StartAsync(shared);
        await Expect(visit.Balance("bob")).ToHaveTextAsync("0.00");
        await visit.Page.AddInitScriptAsync("""
            const schedule = setTimeout;
            window.setTimeout = (action, delay) => delay >= 1000 ? 0 : schedule(action, delay);
            window.setInterval = () => 0;
            """);
        await visit.Page.ReloadAsync();

        foreach (var balance in (string[])["7.00", "14.00", "21.00"])
        {
            await visit.Bank.PostAsync("/deposits", """{"account":"bob","currency":"EUR","amount":"7"}""");
            await Expect(visit.Balance("bob")).ToHaveTextAsync(balance);
        }
    }

    private static async Task ExpectWorkingExamplesAsync(Visit visit)
    {
        var page = visit.Page;
        await Expect(page.Locator("input:not([placeholder], [type=date])")).ToHaveCountAsync(0);
        await Expect(page.Locator("#transfer [name=to]")).ToHaveAttributeAsync("placeholder", "e.g. bob");
        (string, string)[] examples =
        [
            ("deposit", "deposit of 10.00 EUR into alice"), ("withdraw", "withdrawal of 10.00 EUR from alice"),
            ("transfer", "transfer of 10.00 EUR from alice to bob"), ("open", "new account Assets:Savings in USD, EUR"),
        ];
        foreach (var (form, done) in examples)
        {
            await page.ClickAsync($"[data-form={form}]");
            await page.ClickAsync("#example");
            await page.ClickAsync($"#{form} > button");
            await Expect(visit.Sent.First).ToHaveTextAsync($"Done: {done}.");
        }
        await Expect(visit.Balance("bob")).ToHaveTextAsync("410.25");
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
}
