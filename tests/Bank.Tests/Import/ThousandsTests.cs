using Bank.Accounts;
using Bank.Amounts;

namespace Bank.Tests.Import;

/// <summary>Amounts such as 18,500 in currencies that do not have three decimals.</summary>
public sealed class ThousandsTests : ImportingTests
{
    [Theory]
    [InlineData("12,300", "JPY", "has no decimals")]
    [InlineData("12,000", "KRW", "has no decimals")]
    [InlineData("12.300", "CLP", "has no decimals")]
    [InlineData("12,300", "\u00A5", "has no decimals")]
    [InlineData("12,300", "$", "is not usually written with a decimal comma")]
    public async Task Three_decimals_that_the_currency_speaks_against_are_refused(string amount, string currency, string reason) =>
        Assert.StartsWith(
            $"f.csv, row 2, field 'amount': '{amount}' has either three decimals or a thousands separator, and {currency} {reason};",
            await RefusalAsync(Journal.HledgerText($"1 a {amount} {currency}", $"1 b -{amount} {currency}")), StringComparison.Ordinal);

    [Fact]
    public async Task Decimal_comma_of_another_currency_gives_the_yen_no_decimals() => Assert.Contains("JPY has no decimals",
        await RefusalAsync(Journal.BeancountText("x a 12#300 JPY", "x b -75#50 EUR").Replace(',', ';').Replace('#', ',')),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("12,300 JPY", "-1,234,567 JPY", 12300)]
    [InlineData("12,300 JPY", "-1,075.50 USD", 12300)]
    [InlineData("12,300 JPY", "-0,5 JPY", 12.3)]
    [InlineData("12,300 KWD", "-1 KWD", 12.3)]
    [InlineData("12,300 USD", "-1,50 EUR", 12.3)]
    public async Task Amount_is_read_where_the_file_or_the_currency_shows_how(string money, string other, double balance)
    {
        await ImportAsync(Journal.HledgerText($"1 a {money}", $"1 b -{money}", $"2 c {other}", $"2 d {other[1..]}"));

        Assert.Equal((decimal)balance, (await Book.ReadAsync<Account>("a")).State!.Balances[new Currency(money[^3..])]);
    }
}
