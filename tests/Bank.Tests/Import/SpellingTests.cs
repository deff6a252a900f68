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
    public async Task Two_spellings_in_one_file_post_nothing(string first, string second, string message)
    {
        await using var book = await OpenAsync();

        var refused = await Assert.ThrowsAsync<JournalFormatException>(() => ImportAsync(book, "v V 1 USD", "v W -1 USD", first, second));

        Assert.StartsWith("f.csv, row 4: ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(message, refused.Message, StringComparison.Ordinal);
        Assert.Empty(await book.Streams.ReadAllAsync().ToListAsync());
    }

    [Theory]
    [InlineData("Pe\u00F1a", "Pen\u0303a")]
    [InlineData("\uC6D0", "\u110B\u116F\u11AB")]
    [InlineData("Vi\u1EC7t", "Vie\u0323\u0302t")]
    [InlineData("Vi\u1EC7t", "Vi\u00EA\u0323t")]
    [InlineData("Vi\u1EC7t", "Vie\u0302\u0323t")]
    [InlineData("\u00C5", "\u212B")]
    [InlineData("\u0915\u093C", "\u0958")]
    [InlineData("\u30AC", "\u30AB\u3099")]
    public async Task Accents_as_one_character_or_as_two_are_one_name(string composed, string decomposed)
    {
        await using var book = await OpenAsync();

        var mixed = await ImportAsync(book, $"x {decomposed} -5 {decomposed}", $"x B 5 {composed}");
        var again = await ImportAsync(book, $"x {composed} -5 {composed}", $"x B 5 {decomposed}");

        Assert.Equal((1, 1), (mixed.Counts.Posted, again.Counts.Present));
        Assert.Equal([new Currency(composed)], (await book.ReadAsync<Account>(new AccountId(composed))).State!.Balances.Keys);
    }

    [Theory, InlineData("Cafe\u0301", "EUR"), InlineData("A", "Pen\u0303a"), InlineData("petty\u00A0cash", "EUR")]
    public async Task Book_that_has_a_name_in_another_form_keeps_it(string account, string currency)
    {
        await using var book = await OpenAsync();
        string[] rows = [$"x {account} -5 {currency}", $"x B 5 {currency}"];
        await new Importer(book, new Delivery(book, TimeProvider.System)).ImportAsync([(await Journal.BeancountAsync(rows)).AsWritten!]);

        var again = await ImportAsync(book, rows);
        await ImportAsync(book, $"y {account} -2 {currency}", $"y B 2 {currency}");

        Assert.Equal(new ImportProgress(1, 0, 1), again.Counts);
        Assert.Equal(-7, (await book.ReadAsync<Account>(new AccountId(account))).State!.Balances[new Currency(currency)]);
    }

    [Fact]
    public async Task No_break_space_is_a_space_in_a_name_and_stays_in_a_description()
    {
        var file = await Journal.ReadAsync(
            $"{Journal.BeancountHeader}x,2024-02-29,*,,a\u00A0b,petty\u00A0cash,5,EUR\nx,2024-02-29,*,,a\u00A0b,petty cash,-5,EUR\n");

        Assert.Equal(["petty cash", "petty cash"], file.Entries[0].Post.Postings.Select(posting => posting.Account.Value));
        Assert.Equal("a\u00A0b", file.Entries[0].Post.Description);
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
