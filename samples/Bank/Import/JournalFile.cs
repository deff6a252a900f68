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
        var written = await CsvReader.ReadAsync(content, path, cancellationToken).Where(record => !record.IsBlank)
            .ToListAsync(cancellationToken);
        var composed = InOneForm(written);
        var file = JournalFileBuilder.Build(path, composed);
        try
        {
            var isSame = written.Zip(composed).All(pair => pair.First.Cells.SequenceEqual(pair.Second.Cells));
            return isSame ? file : file with { AsWritten = JournalFileBuilder.Build(path, written) };
        }
        catch (JournalFormatException)
        {
            return file;
        }
    }

    /// <summary>Composes all accents, and replaces the no-break spaces in accounts and currencies.</summary>
    private static List<CsvRecord> InOneForm(List<CsvRecord> records)
    {
        if (records.Find(record => JournalDialect.Of(record) is not null) is not { } first)
            return records;
        var header = new CsvHeader(first);
        int[] names = [header.IndexOf("account"), header.IndexOf(JournalDialect.Of(first)!.CurrencyColumn)];
        return records.ConvertAll(record => record with
        {
            Cells = [.. record.Cells.Select((cell, i) => names.Contains(i) ? Spellings.OneForm(cell) : Accents.Composed(cell))],
        });
    }
}
