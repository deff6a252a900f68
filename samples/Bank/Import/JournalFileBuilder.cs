using Bank.Entries;

namespace Bank.Import;

/// <summary>Finds the table in a file, and groups its rows into transactions.</summary>
internal static class JournalFileBuilder
{
    /// <param name="path">The name to use in messages.</param>
    /// <param name="records">The records that are not blank.</param>
    /// <exception cref="JournalFormatException">Something in the file is wrong.</exception>
    public static JournalFile Build(string path, List<CsvRecord> records)
    {
        var start = records.FindIndex(record => JournalDialect.Of(record) is not null);
        var dialect = start >= 0 ? JournalDialect.Of(records[start])! : throw NoHeader(path, records);
        var header = new CsvHeader(records[start]);
        RequireNoPostings(records[..start], header, dialect);
        var rows = records[(start + 1)..].ConvertAll(record => new CsvRow(header, record));
        var notes = new List<string>();
        if (rows is [_, .., var total] && (total["date"], total["account"]) is ("", ""))
        {
            notes.Add($"{total.Place} has no date and no account. It was left out as a row of totals.");
            rows.Remove(total);
        }
        dialect.Survey(records[start], rows);
        var drafts = rows.Select(dialect.Parse).OfType<JournalRow>().GroupBy(row => row.Transaction).Select(Draft).ToList();
        var identity = new EntryIdentity();
        notes.AddRange([.. dialect.Notes(), .. AccountsInTwoCases(path, drafts)]);
        return new JournalFile(path, drafts.ConvertAll(draft => Entry(draft, identity)), notes);
    }

    /// <summary>A title is narrower than the table, so the first of the fullest rows is probably meant as the header.</summary>
    private static JournalFormatException NoHeader(string path, List<CsvRecord> records) =>
        records.Take(10).MaxBy(record => record.Cells.Count(cell => cell.Length > 0)) is { } header
            ? new(header.Place, null, $"the header '{string.Join(',', header.Cells)}' is unknown; expected the columns of " +
                $"'hledger print -O csv' or those of '{BeancountDialect.Export}'")
            : new(new CsvPlace(path, 1), null, "the file is empty; a header was expected");

    /// <summary>Sorting a sheet can move its header down. The rows above it must not be taken for a title then.</summary>
    private static void RequireNoPostings(List<CsvRecord> above, CsvHeader header, JournalDialect dialect)
    {
        foreach (var row in above.Where(record => record.Cells.Count == header.Count).Select(record => new CsvRow(header, record)))
        {
            if (row["account"].Length > 0 && row[dialect.AmountColumn].Any(char.IsDigit))
                throw new JournalFormatException(row.Place, null, "a posting is above the header; move the header to the top");
        }
    }

    private static TransactionDraft Draft(IEnumerable<JournalRow> rows)
    {
        var draft = new TransactionDraft(rows.First());
        foreach (var row in rows)
            draft.Add(row);
        return draft;
    }

    /// <summary>Only a warning: hledger and beancount keep such accounts apart too, and no amount changes.</summary>
    private static IEnumerable<string> AccountsInTwoCases(string path, List<TransactionDraft> drafts) => drafts
        .SelectMany(draft => draft.Postings)
        .Select(posting => posting.Account.Value).Distinct().GroupBy(name => name, StringComparer.OrdinalIgnoreCase)
        .Where(names => names.Count() > 1)
        .Select(names => $"{path}: the accounts '{string.Join("' and '", names)}' differ only in letter case, and are kept apart.");

    private static ImportedEntry Entry(TransactionDraft draft, EntryIdentity identity)
    {
        var postings = draft.BalancedPostings();
        var id = identity.Next(draft.Date, draft.Description, draft.Postings);
        return new ImportedEntry(draft.Place, new Post(id, draft.Date, draft.Description, postings)) { Violations = draft.Violations };
    }
}
