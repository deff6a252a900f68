using Bank.Amounts;

namespace Bank.Import;

/// <summary>
/// Tells a mistyped currency from a new commodity. No single sign is enough: funds trade at 1.00, tickers such as USO resemble currencies,
/// and expenses are paid abroad.
/// </summary>
internal static class CurrencyTypos
{
    private static readonly string[] IncomeAndExpenses = ["expense", "expenses", "income", "revenue", "revenues"];

    /// <param name="entries">The entries of the import.</param>
    /// <param name="held">The currencies that their accounts already hold; those always pass.</param>
    /// <exception cref="JournalFormatException">A new currency is probably a mistake for one that is in use.</exception>
    public static void Check(IReadOnlyList<ImportedEntry> entries, IReadOnlySet<string> held)
    {
        var uses = entries.SelectMany(entry => entry.Rows.Select(row => (Entry: entry, Row: row))).ToLookup(x => x.Row.Money.Currency.Code);
        var money = held.Union(uses.Select(use => use.Key)).Where(code => MinorUnits.Of(new Currency(code)) is not null).ToArray();
        foreach (var (use, meant) in uses.Where(use => !held.Contains(use.Key)).SelectMany(use => money.Select(meant => (use, meant))))
        {
            var isSlip = !money.Contains(use.Key) && (IsSwap(use.Key, meant) || IsOneKeyOff(use.Key, meant));
            var isOnce = use.All(x => x.Entry.Place == use.First().Entry.Place);
            foreach (var (entry, row) in use.Where(_ => isSlip || isOnce))
            {
                var price = entry.Converted.FirstOrDefault(sum => sum.Currency.Code == meant).Amount;
                var isOneForOne = price != 0 && entry.Converted.Contains(new Money(-price, row.Money.Currency));
                var isSpent = IncomeAndExpenses.Contains(row.Account.Value.Split(':')[0], StringComparer.OrdinalIgnoreCase);
                var isFromNowhere = isOnce && !use.Any(x => x.Row.Account.Value.StartsWith("equity", StringComparison.OrdinalIgnoreCase));
                if (isOneForOne ? isSlip || isSpent : isSlip && (isSpent || (price == 0 && (isFromNowhere || IsSwap(use.Key, meant)))))
                    throw new JournalFormatException(row.Place, null,
                        $"the new currency '{use.Key}' in the transaction '{row.Description}' from row {entry.Place.Row} looks like a " +
                        $"mistake for '{meant}'. Correct it, or if it is right, first open one of the file's accounts with '{use.Key}'");
            }
        }
    }

    private static bool IsSwap(string typed, string code) =>
        code is [var a, var b, var c] && (typed == $"{b}{a}{c}" || typed == $"{a}{c}{b}");

    /// <summary>Whether a letter is wrong, missing or doubled. An added letter is usual in names such as USDC.</summary>
    private static bool IsOneKeyOff(string typed, string code) => code.Length == 3 && Enumerable.Range(0, 3).Any(i =>
        (typed.Length == 3 ? typed.Remove(i, 1) : typed) == code.Remove(i, 1) || typed == code.Insert(i, $"{code[i]}"));
}
