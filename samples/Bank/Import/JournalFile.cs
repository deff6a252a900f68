using Bank.Input;

namespace Bank.Import;

/// <summary>A file of transactions that has been read and checked as a whole.</summary>
/// <param name="Path">Where it was read.</param>
/// <param name="Entries">Its transactions in the order of their first rows.</param>
/// <param name="Notes">Warnings, one sentence each.</param>
public sealed record JournalFile(string Path, IReadOnlyList<ImportedEntry> Entries, IReadOnlyList<string> Notes)
{
    /// <summary>The file with its accents and spaces unchanged, as earlier versions read it; null if that is the same, or fails.</summary>
    public JournalFile? AsWritten { get; init; }

    /// <summary>Reads and checks a file.</summary>
    /// <exception cref="JournalFormatException">Something in it is wrong.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static async Task<JournalFile> ReadAsync(string path, CancellationToken cancellationToken = default)
    {
        // On Windows, a spreadsheet program keeps the file open for writing while it shows it.
        await using var content = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, 1 << 16, useAsync: true);
        return await ReadAsync(content, path, cancellationToken);
    }

    /// <summary>Reads and checks the content of a file.</summary>
    /// <exception cref="JournalFormatException">Something in it is wrong.</exception>
    public static async Task<JournalFile> ReadAsync(Stream content, string path, CancellationToken cancellationToken = default)
    {
        var written = await CsvTable.ReadAsync(content, path, cancellationToken);
        if (written.Rows.Find(record => !record.Cells.All(Spellings.CanCompose)) is { } row)
            throw new JournalFormatException(row.Place, null,
                "its text needs the ICU library, which is turned off; install libicu, and unset DOTNET_SYSTEM_GLOBALIZATION_INVARIANT");
        var composed = InOneForm(written);
        var file = JournalFileBuilder.Build(path, composed);
        try
        {
            var isSame = written.Rows.Zip(composed.Rows).All(pair => pair.First.Cells.SequenceEqual(pair.Second.Cells));
            return isSame ? file : file with { AsWritten = JournalFileBuilder.Build(path, written) };
        }
        catch (JournalFormatException)
        {
            return file;
        }
    }

    /// <summary>Composes all accents, and replaces the no-break spaces in accounts and currencies.</summary>
    private static CsvTable InOneForm(CsvTable table)
    {
        var header = new CsvHeader(table.Header);
        int[] names = [header.IndexOf("account"), header.IndexOf(JournalDialect.Nearest(table.Header).CurrencyColumn)];
        return table with { Rows = table.Rows.ConvertAll(record => record with { Cells = [.. record.Cells.Select(InForm)] }) };

        string InForm(string cell, int column) => names.Contains(column) ? Spellings.OneForm(cell) : Spellings.Composed(cell);
    }
}
