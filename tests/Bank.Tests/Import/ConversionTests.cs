using Bank.Accounts;
using Daybook;

namespace Bank.Tests.Import;

/// <summary>Entries in several currencies, and currencies that are new to the book.</summary>
public sealed class ConversionTests : ImportingTests
{
    [Theory]
    [InlineData("Assets:Bank 60.00 USD|Expenses:Hotel 55.00 EUR", "60.00 USD and 55.00 EUR")]
    [InlineData("Assets:Bank -60 USD|Assets:Broker -2 GLD", "-60 USD and -2 GLD")]
    [InlineData("Assets:Bank 1 USD|Assets:Cash 2 EUR|Assets:Cash 3 CHF", "1 USD and 2 EUR and 3 CHF")]
    [InlineData("Assets:Bank 0 USD|Expenses:Hotel 55 EUR", "55 EUR")]
    [InlineData("Assets:Bank 90 USD|Income:Pay -100 USD|Assets:Leave 5 HOURS|Income:Leave -5 HOURS", "-10 USD")]
    public async Task Conversion_that_only_gives_or_only_receives_is_refused(string postings, string rest) => Assert.StartsWith(
        $"f.csv, row 4: the transaction 'Payee | Narration' does not sum to zero; {rest} are left over. A conversion needs",
        await RefusalAsync(AfterSalary(postings)), StringComparison.Ordinal);

    [Theory]
    [InlineData("Assets:Bank -9.00 USD|Expenses:Food 9.00 UDS", "UDS")]
    [InlineData("Expenses:Food 9 USD|Assets:Bank -9 USF", "USF")]
    [InlineData("Assets:Bank -9 USD|Assets:Cash 9 US", "US")]
    [InlineData("Assets:Bank -9 USD|Assets:Cash 9 USDD", "USDD")]
    [InlineData("Assets:Bank -9 USD|Expenses:Food 9 DOLLAR", "DOLLAR")]
    [InlineData("Assets:Bank -9 USD|Expenses:Food 9 $", "$")]
    [InlineData("Assets:Bank -9 USD|Expenses:Food 4 UDS|Expenses:Drink 5 USD", "UDS")]
    [InlineData("Assets:Bank -9 USD|Assets:Cash 9 UDS|Assets:Cash 1 EUR|Assets:Bank -1 CHF", "UDS")]
    [InlineData("Assets:Cash -8 EUR|Assets:Bank 9 SUD", "SUD")]
    public async Task Mistyped_currency_is_refused_by_its_row(string postings, string typed) => Assert.StartsWith(
        $"f.csv, row 5: the new currency '{typed}' in the transaction 'Payee | Narration' from row 4 looks like a mistake for 'USD'.",
        await RefusalAsync(AfterSalary(postings)), StringComparison.Ordinal);

    [Fact]
    public async Task Transfer_of_a_similar_currency_that_comes_from_nowhere_is_refused() => Assert.Contains(
        "the new currency 'USF'", await RefusalAsync(AfterSalary("Assets:Bank -9 USF|Assets:Cash 9 USF")), StringComparison.Ordinal);

    [Fact]
    public async Task Currency_that_is_mistyped_on_both_sides_is_compared_with_those_in_the_book()
    {
        await ImportAsync(Journal.BeancountText("s Assets:Bank 500 USD", "s Income:Pay -500 USD"));

        var refusal = await RefusalAsync(Journal.BeancountText("x Assets:Bank -9 UDS", "x Expenses:Food 9 UDS"));

        Assert.StartsWith("f.csv, row 2: the new currency 'UDS'", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Assets:Bank -60 USD|Expenses:Hotel 55 EUR")]
    [InlineData("Assets:Bank -60 USD|Assets:Cash 60 EUR")]
    [InlineData("Assets:Bank -201 USD|Assets:Broker 2 GLD|Expenses:Fees 1 USD")]
    [InlineData("Assets:Bank -140 USD|Assets:Bank 2 USO")]
    [InlineData("Equity:Opening -2 USO|Assets:Broker 2 USO")]
    [InlineData("Assets:Bank -100 USD|Assets:Broker 100 VMMXX")]
    [InlineData("Assets:Bank -100 USD|Assets:Wallet 100 USDC")]
    [InlineData("Income:Dividends -3.21 USD|Assets:Broker 3.21 VMMXX")]
    [InlineData("Assets:Bank -100 USD|Assets:Broker 1 GLD|Assets:Broker 2 VEA")]
    [InlineData("Assets:Broker -3 GLD|Assets:Broker 4 GLD|Assets:Bank 20 USD")]
    [InlineData("Assets:Broker -3 GLD|Assets:Broker 3 GLD|Income:Gains -20 USD")]
    [InlineData("Assets:Bank 6 USD|Assets:Cash 5 EUR|Equity:Conversions -6 USD|Equity:Conversions -5 EUR")]
    public async Task Purchase_exchange_or_split_needs_no_confirmation(string postings) =>
        Assert.Equal(2, await ImportAsync(AfterSalary(postings)));

    [Fact]
    public async Task Currency_that_an_account_was_opened_with_is_no_mistake()
    {
        await Book.SendAsync(new Open(new("Assets:Cash"), [new("UST")]), new CommandId(Guid.NewGuid()));

        Assert.Equal(2, await ImportAsync(AfterSalary("Assets:Bank -9 USD|Assets:Cash 9 UST")));
    }

    [Theory, InlineData("Assets:Bank 60 USD|Expenses:Hotel 55 EUR"), InlineData("Assets:Bank -9 USD|Expenses:Food 9 UDS")]
    public async Task Entry_that_an_earlier_release_accepted_can_be_imported_again(string postings)
    {
        await ImportAsEarlierReleaseAsync(AfterSalary(postings));

        Assert.Equal(0, await ImportAsync(AfterSalary(postings)));
    }

    private static string AfterSalary(string postings) =>
        Journal.BeancountText(["s Assets:Bank 500 USD", "s Income:Pay -500 USD", .. postings.Split('|').Select(posting => $"x {posting}")]);
}
