namespace Bank.Import;

/// <summary>The output of <see cref="Export"/>, which pads its cells.</summary>
public sealed class BeancountDialect() : JournalDialect("id", "date", "flag", "payee", "narration", "account", "number", "currency")
{
    /// <summary>
    /// The command that exports a journal with every digit. Without <c>str()</c>, bean-query cuts the numbers of a column to the count of
    /// decimals that is most frequent in it.
    /// </summary>
    public const string Export =
        "bean-query -f csv FILE \"select id, date, flag, payee, narration, account, str(number) as number, currency\"";

    private readonly CutColumn _cut = new();

    /// <inheritdoc/>
    public override JournalRow? Parse(CsvRow row)
    {
        var exact = Exponents.OfPython(Required(row, AmountColumn));
        var parsed = Read(row, row["account"], CurrencyOf(row), exact, "payee", "narration");
        if (exact is null)
            _cut.Add(row.Place, parsed.Money);
        return parsed;
    }

    /// <inheritdoc/>
    public override IEnumerable<string> Notes() => [.. base.Notes(), .. _cut.Notes()];

    /// <summary>bean-query separates by commas and aligns the numbers with spaces.</summary>
    protected override bool HasExportedLayout(CsvRecord header, IReadOnlyList<CsvRow> rows) =>
        header.Separator == ',' && header.Styles.All(style => style == CsvStyle.Bare)
        && rows.Any(row => row.StyleOf(AmountColumn) == CsvStyle.Padded);
}
