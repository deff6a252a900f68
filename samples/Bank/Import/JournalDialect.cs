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
/// <param name="Violations">The rules for new data that it breaks.</param>
public sealed record JournalRow(
    CsvPlace Place, string Transaction, DateOnly Date, string Description, AccountId Account, Money Money, Violation[] Violations);

/// <summary>One program's CSV format of journals, recognised by the names of the columns. One object reads one file.</summary>
/// <param name="columns">The columns it must have, in any order; others are ignored. It starts with that of the transaction, and ends with
/// those of the amount and the currency.</param>
public abstract class JournalDialect(params string[] columns)
{
    private DateColumn _dates = null!;
    private NumberColumn _numbers = null!;

    /// <summary>The column whose value the rows of one transaction share.</summary>
    public string TransactionColumn => columns[0];

    /// <summary>The column of the amounts.</summary>
    public string AmountColumn => columns[^2];

    /// <summary>The column of their units.</summary>
    public string CurrencyColumn => columns[^1];

    /// <summary>Whether the program writes a decimal comma for some currencies.</summary>
    public virtual bool WritesCommas => false;

    /// <summary>The dialect of which a header lacks the fewest columns.</summary>
    public static JournalDialect Nearest(CsvRecord header) =>
        new JournalDialect[] { new HledgerDialect(), new BeancountDialect() }.MinBy(dialect => dialect.Lacking(header).Count())!;

    /// <summary>The required columns that a header does not have.</summary>
    public IEnumerable<string> Lacking(CsvRecord header) => columns.Except(header.Cells, StringComparer.OrdinalIgnoreCase);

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

    /// <summary>A cell that holds a currency.</summary>
    protected Currency CurrencyOf(CsvRow row) =>
        TextRules.OfCurrency(row[CurrencyColumn]) is { } problem ? throw row.Problem(CurrencyColumn, problem) : new(row[CurrencyColumn]);

    /// <summary>Reads a posting, and notes the rules for new data that it breaks. Only the import can tell whether it is new.</summary>
    /// <param name="row">Its cells.</param>
    /// <param name="name">Its account.</param>
    /// <param name="currency">Its unit.</param>
    /// <param name="exact">Its number, if no spreadsheet can have changed the cell.</param>
    /// <param name="texts">The columns of the description.</param>
    protected JournalRow Read(CsvRow row, string name, Currency currency, string? exact, params string[] texts)
    {
        var transaction = Required(row, TransactionColumn);
        var date = _dates.Read(row);
        var account = TextRules.OfAccount(name) is { } invalid ? throw row.Problem("account", invalid) : new AccountId(name);
        var money = ExactDecimal.TryParse(exact ?? _numbers.Read(row), out var value, out var problem)
            ? new Money(value, currency)
            : throw row.Problem(AmountColumn, problem);
        var description = string.Join(" | ", texts.Select(field => row[field]).Where(text => text.Length > 0));
        return new JournalRow(row.Place, transaction, date, description, account, money,
        [
            .. texts.SelectMany(field => Violation.Of(field, TextRules.OfText(row[field], "the text"))),
            .. Violation.OfAccount("account", account),
            .. Violation.OfCurrency(CurrencyColumn, currency, account),
            .. Violation.Of(AmountColumn, _numbers.Doubts.GetValueOrDefault(row.Place) ?? AmountLimits.ProblemOfPosting(money)),
        ]);
    }
}
