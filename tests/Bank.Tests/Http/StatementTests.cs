using System.Text.Json;
using Bank.Tests.Running;
using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;
using static Microsoft.Playwright.Assertions;

namespace Bank.Tests.Http;

/// <summary>Statements for past dates. Alice gets 100 on the first day, pays 30 and withdraws 5 on the third, and gets 1 on the fifth.
/// </summary>
[Collection(BrowserCollection.Name), Integration]
public sealed class StatementTests(Browser shared) : IAsyncLifetime
{
    private readonly SkippingTime _time = new();
    private RunningBank _bank = null!;
    private DateOnly _first;

    public async Task InitializeAsync()
    {
        _first = new DateOnly(_time.GetUtcNow().Year + 1, 3, 1);
        _time.Skip(new DateTimeOffset(_first, new TimeOnly(12, 0), TimeSpan.Zero) - _time.GetUtcNow());
        _bank = await RunningBank.StartAsync(services => services.AddSingleton<TimeProvider>(_time));
        await _bank.PostAsync("/accounts", """{"account":"alice","currencies":["EUR"]}""");
        await _bank.PostAsync("/accounts", """{"account":"bob","currencies":["EUR"]}""");
        await _bank.PostAsync("/deposits", """{"account":"alice","currency":"EUR","amount":"100"}""");
        _time.Skip(TimeSpan.FromDays(2));
        await _bank.PostAsync("/transfers", """{"from":"alice","to":"bob","currency":"EUR","amount":"30"}""");
        await _bank.PostAsync("/withdrawals", """{"account":"alice","currency":"EUR","amount":"5"}""");
        _time.Skip(TimeSpan.FromDays(2));
        await _bank.PostAsync("/deposits", """{"account":"alice","currency":"EUR","amount":"1"}""");
    }

    public async Task DisposeAsync() => await _bank.DisposeAsync();

    [Fact]
    public async Task Statement_has_the_balances_before_and_after_its_days_and_the_lines_between()
    {
        var statement = (await _bank.GetAsync($"/statements/alice?from={Day(2)}&date={Day(3)}")).Body;
        Assert.Equal(("100", "65"), (AmountOf(statement, "opening"), AmountOf(statement, "closing")));
        Assert.Equal(["Transfer to bob -30", "Withdrawal -5"], LinesOf(statement));

        var month = (await _bank.GetAsync($"/statements/alice?date={Day(4)}&limit=3")).Body;
        Assert.Equal((0, 3), (month.GetProperty("opening").GetArrayLength(), month.GetProperty("after").GetInt32()));
        Assert.Equal(["Withdrawal -5"], LinesOf((await _bank.GetAsync($"/statements/alice?date={Day(4)}&limit=3&after=3")).Body));
        Assert.Equal("100", AmountOf((await _bank.GetAsync($"/statements/alice?date={Day(3)}&timeZone=Pacific/Auckland")).Body, "closing"));

        Assert.Contains("had no account 'alice'", (await _bank.GetAsync($"/statements/alice?date={Day(0)}")).Problem(404),
            StringComparison.Ordinal);
        (string, string)[] bad = [("", "date"), ($"date={Day(1)}&from={Day(2)}", "from"), ($"date={Day(1)}&timeZone=x", "timeZone")];
        foreach (var (query, field) in bad)
            Assert.StartsWith($"'{field}' must", (await _bank.GetAsync($"/statements/alice?{query}")).Problem(400),
                StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Page_shows_a_statement_for_a_past_date()
    {
        await DebianTool.RequireAsync("chromium", "chromium");
        var page = await (await shared.BlankAsync()).NewPageAsync(new() { TimezoneId = "Europe/Berlin" });
        await page.GotoAsync(_bank.Address.ToString());

        await page.FillAsync("#statement [name=account]", "alice");
        await page.FillAsync("#statement [name=date]", Day(3));
        await page.ClickAsync("#statement button");

        await Expect(page.Locator("#statement-lines b"))
            .ToHaveTextAsync(["Opening balance", "Account opened", "Deposit", "Transfer to bob", "Withdrawal", "Closing balance"]);
        await Expect(page.Locator("#statement-lines li").Last).ToContainTextAsync("65 EUR");
        await Expect(page.Locator("#answer")).ToBeEmptyAsync();
    }

    private static string? AmountOf(JsonElement holder, string member) => holder.GetProperty(member)[0].GetProperty("amount").GetString();

    private static IEnumerable<string> LinesOf(JsonElement statement) =>
        statement.GetProperty("lines").EnumerateArray().Select(line => $"{line.GetProperty("description")} {AmountOf(line, "amounts")}");

    private string Day(int number) => $"{_first.AddDays(number - 1):O}";
}
