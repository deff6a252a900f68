using System.Text.Json;
using Bank.Tests.Running;
using Microsoft.Extensions.DependencyInjection;

namespace Bank.Tests.Http;

/// <summary>Statements for past dates. Alice gets 100 on the first day, pays 30 and withdraws 5 on the third, and gets 1 on the fifth.
/// </summary>
[Integration]
public sealed class StatementTests : IAsyncLifetime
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
        var statement = await StatementAsync($"from={Day(2)}&date={Day(3)}");
        Assert.Equal(("100.00", "65.00"), (AmountOf(statement, "opening"), AmountOf(statement, "closing")));
        Assert.Equal(["Transfer to bob -30.00", "Withdrawal -5.00"], LinesOf(statement));
        Assert.Equal("100.00", AmountOf(await StatementAsync($"date={Day(3)}&timeZone=Pacific/Auckland"), "closing"));
        Assert.Equal("0.00", AmountOf(await StatementAsync($"date={Day(0)}"), "closing"));

        Assert.Equal("There is no account 'nobody'.", (await _bank.GetAsync($"/statements/nobody?date={Day(1)}")).Problem(404));
        (string, string)[] bad =
        [
            ("", "date"), ($"date={Day(1)}&from={Day(2)}", "from"), ($"date={Day(1)}&timeZone=x", "timeZone"),
            ($"date={Day(1)}&after=99", "after"),
        ];
        foreach (var (query, field) in bad)
            Assert.StartsWith($"'{field}' must", (await _bank.GetAsync($"/statements/alice?{query}")).Problem(400),
                StringComparison.Ordinal);
    }

    [Fact]
    public async Task Entries_count_from_their_own_dates_on_every_page()
    {
        foreach (var day in (int[])[40, 2, 0])
        {
            await _bank.PostAsync("/entries", $$"""
                {"date":"{{Day(day)}}","description":"Day {{day}}","legs":[
                  {"account":"alice","amount":"0.125","currency":"EUR"},{"account":"bob","amount":"-0.125","currency":"EUR"}]}
                """);
        }

        var first = await StatementAsync($"date={Day(4)}&limit=2");
        var second = await StatementAsync($"date={Day(4)}&limit=2&after={first.GetProperty("after")}");

        Assert.Equal(("0.125", "65.25"), (AmountOf(first, "opening"), AmountOf(first, "closing")));
        Assert.Equal(["Deposit 100.00", "Day 2 0.125"], LinesOf(first));
        Assert.Equal(["Transfer to bob -30.00", "Withdrawal -5.00"], LinesOf(second));
        Assert.Equal(JsonValueKind.Null, second.GetProperty("after").ValueKind);
    }

    private static string? AmountOf(JsonElement holder, string member) => holder.GetProperty(member)[0].GetProperty("amount").GetString();

    private static IEnumerable<string> LinesOf(JsonElement statement) =>
        statement.GetProperty("lines").EnumerateArray().Select(line => $"{line.GetProperty("description")} {AmountOf(line, "amounts")}");

    private async Task<JsonElement> StatementAsync(string query) => (await _bank.GetAsync($"/statements/alice?{query}")).Body;

    private string Day(int number) => $"{_first.AddDays(number - 1):O}";
}
