using Bank.Accounts;
using Bank.Input;

namespace Bank.Import;

/// <summary>
/// Stops an import that spells one name in two ways. Two spellings of a currency would be booked as an exchange, or split a balance. They
/// are not merged, because they can be different currencies, such as GBP and GBp. Names that the book already has always pass.
/// </summary>
internal static class SpellingCheck
{
    private const string OtherForm = "differ only in how their accents are encoded (Unicode NFC and NFD); use one form everywhere";

    /// <exception cref="JournalFormatException">A new currency or account looks like another one.</exception>
    public static async Task RunAsync(IDaybook book, IReadOnlyList<ImportedEntry> entries, CancellationToken cancellationToken)
    {
        var postings = entries.SelectMany(entry => entry.Post.Postings.Select(posting => (entry.Place, posting.Account, posting.Currency)));
        var used = postings.DistinctBy(posting => posting.Account).ToArray();
        var accounts = new Spellings([.. used.Select(posting => posting.Account.Value)]);
        var held = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (place, id, _) in used)
        {
            if ((await book.ReadAsync<Account>(id, cancellationToken: cancellationToken)).State is { } account)
                held.UnionWith(account.Balances.Keys.Select(currency => currency.Code));
            else if (accounts.InOtherForm(id.Value) is { } other)
                throw new JournalFormatException(place, null, $"the accounts '{id}' and '{other}' {OtherForm}");
        }
        var added = postings.DistinctBy(posting => posting.Currency).Where(posting => !held.Contains(posting.Currency.Code)).ToArray();
        var currencies = new Spellings([.. held, .. added.Select(posting => posting.Currency.Code)]);
        foreach (var (place, _, currency) in added)
            Check(place, currency.Code, currencies);
    }

    private static void Check(CsvPlace place, string currency, Spellings currencies)
    {
        if (currencies.InOtherStyle(currency) is { } other)
            throw new JournalFormatException(place, null,
                $"the currencies '{currency}' and '{other}' differ only in letter case, width, dots or spaces; use one spelling, or " +
                "rename one of them if they are different currencies");
        if (currencies.InOtherForm(currency) is { } otherForm)
            throw new JournalFormatException(place, null, $"the currencies '{currency}' and '{otherForm}' {OtherForm}");
    }
}
