using Daybook.Servers.Debian;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Bank.Tests.Running;

/// <summary>The page of a bank in a browser, behind a proxy, with a clock that the test can move forward.</summary>
internal sealed record Visit(RunningBank Bank, FaultyProxy Proxy, IPage Page) : IAsyncDisposable
{
    /// <summary>The state and subject of each payment that the page lists.</summary>
    public ILocator Sent => Page.Locator("#sent .title > span");

    /// <summary>Visits a bank where Alice has 1,000.50 EUR and Bob has none.</summary>
    public static async Task<Visit> StartAsync(Browser shared, Func<RunningBank, Task>? prepare = null)
    {
        await DebianTool.RequireAsync("chromium", "chromium");
        var bank = await RunningBank.StartAsync();
        await AddAccountsAsync(bank);
        await (prepare?.Invoke(bank) ?? Task.CompletedTask);
        return await StartAsync(shared, bank, "UTC");
    }

    /// <summary>Visits a bank, and disposes of it at the end.</summary>
    public static async Task<Visit> StartAsync(Browser shared, RunningBank bank, string timeZone)
    {
        var context = await (await shared.BlankAsync()).NewContextAsync(new() { TimezoneId = timeZone });
        context.SetDefaultTimeout(60_000);
        await context.Clock.InstallAsync();
        var visit = new Visit(bank, await FaultyProxy.StartAsync(bank.Address), await context.NewPageAsync());
        await visit.Page.GotoAsync(visit.Proxy.Address.ToString());
        await Expect(visit.Page.Locator("#live")).ToHaveTextAsync("live");
        return visit;
    }

    public static async Task AddAccountsAsync(RunningBank bank)
    {
        await bank.PostAsync("/accounts", """{"account":"alice","currencies":["EUR"]}""");
        await bank.PostAsync("/accounts", """{"account":"bob","currencies":["EUR"]}""");
        await bank.PostAsync("/deposits", """{"account":"alice","currency":"EUR","amount":"1000.50"}""");
    }

    public ILocator Balance(string account) => Page.Locator($"tr[data-key='{account}/EUR'] .amount");

    /// <summary>Bob's balance in the book itself.</summary>
    public async Task<string?> HeldByBobAsync() =>
        (await Bank.GetAsync("/accounts/bob")).Body.GetProperty("balances")[0].GetProperty("amount").GetString();

    /// <summary>The same visit in another tab.</summary>
    public async Task<Visit> InNewTabAsync()
    {
        var page = await Page.Context.NewPageAsync();
        await page.GotoAsync(Proxy.Address.ToString());
        return this with { Page = page };
    }

    /// <summary>Shows a form, and fills its fields in order.</summary>
    public Task FillAsync(string form, params string[] values) => Page.EvaluateAsync("""
        ([form, ...values]) => {
          document.querySelector(`[data-form=${form}]`)?.click();
          for (const [i, value] of values.entries()) {
            const input = document.forms[form].elements[i];
            input.value = value;
            input.dispatchEvent(new Event('input', { bubbles: true }));
          }
        }
        """, (string[])[form, .. values]);

    public async Task SubmitAsync(string form, params string[] values)
    {
        await FillAsync(form, values);
        await Page.ClickAsync($"#{form} > button");
    }

    public Task TransferAsync(string amount) => SubmitAsync("transfer", "alice", "bob", amount, "EUR");

    /// <summary>Moves the page's clock forward, some seconds at a time, until an element has a text.</summary>
    public Task SkipUntilAsync(string selector, string text) => Wait.UntilAsync(
        async () =>
        {
            if (await Page.Locator(selector, new() { HasText = text }).CountAsync() > 0)
                return true;
            await Page.Clock.FastForwardAsync(2_000);
            return false;
        },
        $"{selector} showed '{text}'");

    public async ValueTask DisposeAsync()
    {
        await Page.Context.CloseAsync();
        await Proxy.DisposeAsync();
        await Bank.DisposeAsync();
    }
}
