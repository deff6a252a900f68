namespace Bank.Import;

/// <summary>The output of <see cref="Export"/>, which pads its cells.</summary>
public sealed class BeancountDialect : JournalDialect
{
    /// <summary>
    /// The command that exports a journal with every digit. Without <c>str()</c>, bean-query cuts the numbers of a column to the count of
    /// decimals that is most frequent in it.
    /// </summary>
    public const string Export =
        "bean-query -f csv FILE \"select id, date, flag, payee, narration, account, str(number) as number, currency\"";

    private static readonly string[] DescriptionFields = ["payee", "narration"];

    private readonly CutColumn _cut = new();

    /// <inheritdoc/>
    public override IReadOnlyList<string> Columns { get; } =
        ["id", "date", "flag", "payee", "narration", "account", "number", "currency"];

    /// <inheritdoc/>
    public override string TransactionColumn => "id";

    /// <inheritdoc/>
    public override string AmountColumn => "number";

    /// <inheritdoc/>
    public override string CurrencyColumn => "currency";

    /// <inheritdoc/>
    public override JournalRow? Parse(CsvRow row)
    {
        var description = string.Join(" | ", DescriptionFields.Select(field => row[field]).Where(text => text.Length > 0));
        Required(row, "number");
        var transaction = Required(row, TransactionColumn);
        var date = Date(row);
        var account = AccountOf(row, row["account"]);
        var currency = CurrencyOf(row);
        var exact = Exponents.OfPython(row["number"]);
        var money = Amount(row, currency, exact);
        if (exact is null)
            _cut.Add(row.Place, money);
        return Checked(new JournalRow(row.Place, transaction, date, description, account, money), row, DescriptionFields);
    }

    /// <inheritdoc/>
    public override IEnumerable<string> Notes() => [.. base.Notes(), .. _cut.Notes()];

    /// <summary>bean-query separates by commas and aligns the numbers with spaces.</summary>
    protected override bool HasExportedLayout(CsvRecord header, IReadOnlyList<CsvRow> rows) =>
        header.Separator == ',' && header.Styles.All(style => style == CsvStyle.Bare)
        && rows.Any(row => row.StyleOf(AmountColumn) == CsvStyle.Padded);
}
