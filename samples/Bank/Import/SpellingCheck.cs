using Bank.Accounts;
using Bank.Amounts;
using Bank.Input;

namespace Bank.Import;

/// <summary>
/// Stops an import that spells one name in two ways. Two spellings of a currency would be booked as an exchange, or split a balance. They
/// are not merged, because they can be different currencies, such as GBP and GBp. Names that the book already has always pass.
/// </summary>
internal static class SpellingCheck
{
    private const string OtherForm =
        "differ only in how their accents (Unicode NFC and NFD) or spaces are encoded; use one form everywhere";

    /// <summary>Chooses the form of a file's names. If the book has any of its entries, accounts or currencies as they are written, it
    /// keeps that form. Otherwise they would be posted twice, or get second balances.</summary>
    public static async Task<JournalFile> InKnownFormAsync(
        IDaybook book, ImportHistory history, JournalFile file, CancellationToken cancellationToken)
    {
        if (file.AsWritten is not { } written)
            return file;
        if (written.Entries.ExceptBy(file.Entries.Select(entry => entry.Post.Entry), entry => entry.Post.Entry).Any(history.Has))
            return written;
        foreach (var (id, currency) in NamesIn(written).Except(NamesIn(file)))
        {
            var account = (await book.ReadAsync<Account>(id, cancellationToken: cancellationToken)).State;
            if (account is not null && (Spellings.OneForm(id.Value) != id.Value || account.Balances.ContainsKey(currency)))
                return written;
        }
        return file;

        static IEnumerable<(AccountId, Currency)> NamesIn(JournalFile file) =>
            file.Entries.SelectMany(entry => entry.Post.Postings).Select(posting => (posting.Account, posting.Currency));
    }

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
        {
            if (currencies.InOtherStyle(currency.Code) is { } other)
                throw new JournalFormatException(place, null,
                    $"the currencies '{currency}' and '{other}' differ only in letter case, width, dots or spaces; use one spelling, or " +
                    "rename one of them if they are different currencies");
            if (currencies.InOtherForm(currency.Code) is { } otherForm)
                throw new JournalFormatException(place, null, $"the currencies '{currency}' and '{otherForm}' {OtherForm}");
        }
        CurrencyTypos.Check(entries, held);
    }
}
