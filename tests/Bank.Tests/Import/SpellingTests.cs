using Bank.Accounts;
using Bank.Amounts;
using Bank.Import;
using Daybook;

namespace Bank.Tests.Import;

/// <summary>One name that is spelled in two ways.</summary>
public sealed class SpellingTests
{
    [Theory]
    [InlineData("x A -5 eur", "x B 5 EUR", "the currencies 'eur' and 'EUR' differ only in letter case")]
    [InlineData("x A -5 EUR.", "x B 5 EUR", "the currencies 'EUR.' and 'EUR' differ only")]
    [InlineData("x A -5 \uFF25\uFF35\uFF32", "x B 5 EUR", "and 'EUR' differ only in letter case, width")]
    [InlineData("x A -5 Pe\u00F1a", "x B 5 Pen\u0303a", "the currencies 'Pe\u00F1a' and 'Pen\u0303a' differ only in how their accents")]
    [InlineData("x A -5 \u110B\u116F\u11AB", "x B 5 \uC6D0", "differ only in how their accents")]
    [InlineData("x Caf\u00E9 -5 EUR", "x Cafe\u0301 5 EUR", "the accounts 'Caf\u00E9' and 'Cafe\u0301' differ only in how their accents")]
    public async Task Two_spellings_in_one_file_post_nothing(string first, string second, string message)
    {
        await using var book = await OpenAsync();

        var refused = await Assert.ThrowsAsync<JournalFormatException>(() => ImportAsync(book, "v V 1 USD", "v W -1 USD", first, second));

        Assert.StartsWith("f.csv, row 4: ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(message, refused.Message, StringComparison.Ordinal);
        Assert.Empty(await book.Streams.ReadAllAsync().ToListAsync());
    }

    [Fact]
    public async Task Spelling_that_differs_from_the_accounts_currency_is_refused()
    {
        await using var book = await OpenAsync();
        await ImportAsync(book, "x A -5 EUR", "x B 5 EUR");

        var refused = await Assert.ThrowsAsync<JournalFormatException>(() => ImportAsync(book, "x A -7 eur", "x B 7 eur"));

        Assert.Contains("'eur' and 'EUR'", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Currencies_that_an_account_already_holds_are_exchanged()
    {
        await using var book = await OpenAsync();
        await book.SendAsync(new Open(new AccountId("A"), [new Currency("GBP"), new Currency("GBp")]), new CommandId(Guid.NewGuid()));

        Assert.Equal(1, (await ImportAsync(book, "x A -1 GBP", "x A 100 GBp")).Counts.Posted);
    }

    [Theory]
    [InlineData("Pen\u0303a", "Pena")]
    [InlineData("Pe\u00F1a", "Pe\u00E7a")]
    [InlineData("\u0915\u0940", "\u0928")]
    public async Task Different_names_are_not_taken_for_one(string one, string other)
    {
        await using var book = await OpenAsync();
        Assert.Equal(1, (await ImportAsync(book, $"x {one} -1 {one}", $"x {other} 2 {other}")).Counts.Posted);
    }

    [Fact]
    public async Task Accounts_that_differ_in_case_get_a_warning() => Assert.Equal(
        ["f.csv: the accounts 'Food' and 'food' differ only in letter case, and are kept apart."],
        (await Journal.HledgerAsync("1 Food 5 EUR", "1 food -5 EUR")).Notes);

    private static ValueTask<Book> OpenAsync() => new DaybookBuilder().UseMemory().AddBankHandlers().OpenAsync();

    private static async Task<ImportResult> ImportAsync(Book book, params string[] rows) =>
        await new Importer(book, new Delivery(book, TimeProvider.System)).ImportAsync([await Journal.BeancountAsync(rows)]);
}
