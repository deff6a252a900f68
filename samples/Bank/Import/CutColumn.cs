using Bank.Amounts;

namespace Bank.Import;

/// <summary>
/// Detects digits that bean-query cut off: amounts that use all decimals of their column although their currency allows more.
/// </summary>
internal sealed class CutColumn
{
    private readonly List<(CsvPlace Place, Money Money)> _amounts = [];

    /// <summary>An amount that bean-query wrote as a number.</summary>
    public void Add(CsvPlace place, Money money) => _amounts.Add((place, money));

    /// <summary>One sentence, when the column looks cut.</summary>
    public IEnumerable<string> Notes()
    {
        var widest = _amounts.Max(x => (int?)x.Money.Amount.Scale);
        var cut = _amounts.FindAll(x => x.Money.Amount.Scale == widest && !IsWhole(x.Money));
        if (cut is [var (place, first), ..])
            yield return $"{place.File}: the column 'number' looks cut. It has no amount of more than {widest} decimals, and " +
                $"{cut.Count:N0} such as '{first}' in row {place.Row} may have had more. Export with 'str(number) as number' to import " +
                "every digit.";
    }

    private static bool IsWhole(Money money) =>
        MinorUnits.Of(money.Currency) is { } minor && (money.Amount.Scale == minor || money.Amount.Scale == 0);
}
