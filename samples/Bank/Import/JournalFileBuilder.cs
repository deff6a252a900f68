namespace Bank.Import;

/// <summary>Groups the rows of a table into transactions.</summary>
internal static class JournalFileBuilder
{
    /// <exception cref="JournalFormatException">Something in the file is wrong.</exception>
    public static JournalFile Build(string path, CsvTable table)
    {
        var dialect = JournalDialect.Nearest(table.Header);
        var header = new CsvHeader(table.Header);
        RequireNoPostings(table.Title, header, dialect);
        var rows = table.Rows.ConvertAll(record => new CsvRow(header, record));
        var notes = new List<string>();
        if (rows is [_, .., var total] && (total["date"], total["account"]) is ("", ""))
        {
            notes.Add($"{total.Place} has no date and no account. It was left out as a row of totals.");
            rows.Remove(total);
        }
        dialect.Survey(table.Header, rows);
        var parsed = rows.Select(dialect.Parse).OfType<JournalRow>().ToList();
        var identity = new EntryIdentity();
        var entries = parsed.GroupBy(row => row.Transaction).Select(same => Transactions.EntryOf([.. same], identity));
        return new JournalFile(path, [.. entries], [.. notes, .. dialect.Notes(), .. AccountsInTwoCases(path, parsed)]);
    }

    /// <summary>Sorting a sheet can move its header down. The rows above it must not be taken for a title then.</summary>
    private static void RequireNoPostings(List<CsvRecord> above, CsvHeader header, JournalDialect dialect)
    {
        foreach (var row in above.Where(record => record.Cells.Count == header.Count).Select(record => new CsvRow(header, record)))
        {
            if (row["account"].Length > 0 && row[dialect.AmountColumn].Any(char.IsDigit))
                throw new JournalFormatException(row.Place, null, "a posting is above the header; move the header to the top");
        }
    }

    /// <summary>Only a warning: hledger and beancount keep such accounts apart too, and no amount changes.</summary>
    private static IEnumerable<string> AccountsInTwoCases(string path, List<JournalRow> rows) => rows
        .Select(row => row.Account.Value).Distinct().GroupBy(name => name, StringComparer.OrdinalIgnoreCase)
        .Where(names => names.Count() > 1)
        .Select(names => $"{path}: the accounts '{string.Join("' and '", names)}' differ only in letter case, and are kept apart.");
}
