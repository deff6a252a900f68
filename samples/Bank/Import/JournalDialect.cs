using Bank.Accounts;
using Bank.Amounts;
using Bank.Input;

namespace Bank.Import;

/// <summary>One line of a transaction, as in the file.</summary>
/// <param name="Place">The row.</param>
/// <param name="Transaction">What the rows of one transaction share.</param>
/// <param name="Date">The booking date.</param>
/// <param name="Description">What it was for.</param>
/// <param name="Account">The account.</param>
/// <param name="Money">The amount added to the account.</param>
public sealed record JournalRow(CsvPlace Place, string Transaction, DateOnly Date, string Description, AccountId Account, Money Money)
{
    /// <summary>The rules for new data that it breaks.</summary>
    public IReadOnlyList<Violation> Violations { get; init; } = [];
}

/// <summary>One program's CSV format of journals, recognised by the names of the columns. One object reads one file.</summary>
public abstract class JournalDialect
{
    private DateColumn _dates = null!;
    private NumberColumn _numbers = null!;

    /// <summary>The columns it must have, in any order; others are ignored.</summary>
    public abstract IReadOnlyList<string> Columns { get; }

    /// <summary>The column whose value the rows of one transaction share.</summary>
    public abstract string TransactionColumn { get; }

    /// <summary>The column of the amounts.</summary>
    public abstract string AmountColumn { get; }

    /// <summary>The column of their units.</summary>
    public abstract string CurrencyColumn { get; }

    /// <summary>Whether the program writes a decimal comma for some currencies.</summary>
    public virtual bool WritesCommas => false;

    /// <summary>The dialect of a header; null if no dialect has these columns.</summary>
    /// <exception cref="JournalFormatException">A column is named twice.</exception>
    public static JournalDialect? Of(CsvRecord header)
    {
        var names = header.Cells.Where(name => name.Length > 0).ToLookup(name => name, StringComparer.OrdinalIgnoreCase);
        var found = WithColumns(header.Cells);
        if (found is not null && names.FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw new JournalFormatException(header.Place, null, $"the header names the column '{twice.Key}' twice");
        return found;
    }

    /// <summary>The dialect whose columns are all among these; null if there is none.</summary>
    internal static JournalDialect? WithColumns(IReadOnlyList<string> names)
    {
        JournalDialect[] all = [new HledgerDialect(), new BeancountDialect()];
        return all.FirstOrDefault(dialect => dialect.Columns.All(column => names.Contains(column, StringComparer.OrdinalIgnoreCase)));
    }

    /// <summary>Finds out how the file spells dates and numbers. Call it before <see cref="Parse"/>.</summary>
    /// <exception cref="JournalFormatException">The rows contradict each other.</exception>
    public void Survey(CsvRecord header, IReadOnlyList<CsvRow> rows)
    {
        _dates = new DateColumn(rows);
        var isAsExported = header.Place.Row == 1 && rows.All(DateColumn.IsIso) && HasExportedLayout(header, rows);
        _numbers = new NumberColumn(this, rows, isAsExported);
    }

    /// <summary>Reads one row; null when it moves nothing and names no currency.</summary>
    /// <exception cref="JournalFormatException">A cell is malformed.</exception>
    public abstract JournalRow? Parse(CsvRow row);

    /// <summary>Warnings about the rows that were read, one sentence each.</summary>
    public virtual IEnumerable<string> Notes() => _numbers.Note is { } note ? [note] : [];

    /// <summary>Whether the columns, quotes and padding are the program's own, which a spreadsheet does not preserve.</summary>
    protected abstract bool HasExportedLayout(CsvRecord header, IReadOnlyList<CsvRow> rows);

    /// <summary>A cell that must not be empty.</summary>
    protected static string Required(CsvRow row, string field) =>
        row[field] is { Length: > 0 } text ? text : throw row.Problem(field, "it is empty");

    /// <summary>The date of a row.</summary>
    protected DateOnly Date(CsvRow row) => _dates.Read(row);

    /// <summary>The amount of a posting.</summary>
    /// <param name="row">The row.</param>
    /// <param name="currency">Its unit.</param>
    /// <param name="exact">The number, if no spreadsheet can have changed the cell.</param>
    protected Money Amount(CsvRow row, Currency currency, string? exact = null) =>
        ExactDecimal.TryParse(exact ?? _numbers.Read(row), out var value, out var problem)
            ? new Money(value, currency)
            : throw row.Problem(AmountColumn, problem);

    /// <summary>The account that a row names.</summary>
    protected static AccountId AccountOf(CsvRow row, string name) =>
        TextRules.OfAccount(name) is { } problem ? throw row.Problem("account", problem) : new AccountId(name);

    /// <summary>A cell that holds a currency.</summary>
    protected Currency CurrencyOf(CsvRow row) =>
        TextRules.OfCurrency(row[CurrencyColumn]) is { } problem ? throw row.Problem(CurrencyColumn, problem) : new(row[CurrencyColumn]);

    /// <summary>Notes the rules for new data that a row breaks. Only the import can tell whether its entry is new.</summary>
    /// <param name="parsed">The row as it was read.</param>
    /// <param name="row">Its cells.</param>
    /// <param name="texts">The columns of the description.</param>
    protected JournalRow Checked(JournalRow parsed, CsvRow row, params string[] texts) => parsed with
    {
        Violations =
        [
            .. texts.SelectMany(field => Violation.Of(field, TextRules.OfText(row[field], "the text"))),
            .. Violation.OfAccount("account", parsed.Account),
            .. Violation.OfCurrency(CurrencyColumn, parsed.Money.Currency, parsed.Account),
            .. Violation.Of(AmountColumn, AmountLimits.ProblemOfPosting(parsed.Money)),
        ],
    };
}
