using Bank.Accounts;
using Bank.Amounts;
using Bank.Entries;

namespace Bank.Import;

/// <summary>Makes an entry of the rows of one transaction.</summary>
internal static class Transactions
{
    private static readonly AccountId Conversions = new("Equity:Conversions");

    /// <summary>Adds a posting on <c>Equity:Conversions</c> for each currency in which an entry of several does not sum to zero.</summary>
    /// <exception cref="JournalFormatException">The rows contradict each other, or the entry is unbalanced or too large.</exception>
    public static ImportedEntry EntryOf(List<JournalRow> rows, EntryIdentity identity)
    {
        var first = rows[0];
        if (rows.Find(row => row.Date != first.Date) is { } date)
            throw new JournalFormatException(date.Place, "date",
                $"transaction {date.Transaction} has another date in row {first.Place.Row}");
        if (rows.Find(row => row.Description != first.Description) is { } text)
            throw new JournalFormatException(text.Place, null,
                $"transaction {text.Transaction} has another description in row {first.Place.Row}");
        var written = rows.ConvertAll(row => new Posting(row.Account, row.Money.Amount, row.Money.Currency));
        var sums = SumsOf(written, first);
        var open = sums.Where(money => money.Amount != 0).ToArray();
        if (open.Length > 0 && sums.Count == 1)
            throw Problem(first, $"does not sum to zero; {open[0]} are left over");
        var post = new Post(identity.Next(first.Date, first.Description, written), first.Date, first.Description,
            [.. written, .. open.Select(money => new Posting(Conversions, -money.Amount, money.Currency))]);
        return post.Accounts.Count() is > Post.MaxAccounts and var accounts
            ? throw Problem(first, $"touches {accounts} accounts; at most {Post.MaxAccounts} are allowed")
            : new ImportedEntry(post, rows, open);
    }

    /// <summary>
    /// A conversion gives one currency for another. A split or a change of cost need not: there, one account gives and receives a commodity
    /// at prices that the file does not have.
    /// </summary>
    /// <exception cref="JournalFormatException">The entry only gives, or only receives.</exception>
    public static void CheckConversion(ImportedEntry entry)
    {
        var holdings = entry.Rows.Where(row => MinorUnits.Of(row.Money.Currency) is null)
            .GroupBy(row => (row.Account, row.Money.Currency), row => row.Money);
        if (entry.Converted.Count > 0 && !HasBothSigns(entry.Converted) && !holdings.Any(HasBothSigns))
            throw Problem(entry.Rows[0], $"does not sum to zero; {string.Join(" and ", entry.Converted)} are left over. A conversion " +
                "needs a negative sum in one currency and a positive one in another. " +
                $"Correct the amounts, or post the rest to {Conversions}");
    }

    private static bool HasBothSigns(IEnumerable<Money> amounts) => amounts.Any(x => x.Amount > 0) && amounts.Any(x => x.Amount < 0);

    private static IReadOnlyList<Money> SumsOf(List<Posting> postings, JournalRow first)
    {
        try
        {
            return Residuals.Of(postings);
        }
        catch (OverflowException e)
        {
            throw Problem(first, $"cannot be summed exactly: {e.Message}");
        }
    }

    private static JournalFormatException Problem(JournalRow first, string problem) =>
        new(first.Place, null, $"the transaction '{first.Description}' {problem}");
}
