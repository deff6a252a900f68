namespace Bank.Import;

/// <summary>What separates the cells of a file.</summary>
internal static class CsvSeparator
{
    private const string Hint = "sep=";
    private static readonly char[] Known = [',', ';', '\t'];
    private static readonly string[] LineEnds = ["\r\n", "\r", "\n"];

    /// <summary>The separator and the row of a journal's header. Without one, the most frequent separator and the first row.</summary>
    /// <param name="start">The start of the file.</param>
    public static (char Separator, int HeaderRow) Of(string start)
    {
        foreach (var (index, line) in start.Split(LineEnds, StringSplitOptions.None).Index())
        {
            foreach (var separator in Known)
            {
                if (JournalDialect.WithColumns([.. line.Split(separator).Select(cell => cell.Replace('"', ' ').Trim())]) is not null)
                    return (separator, index + 1);
            }
        }
        return (Known.MaxBy(separator => start.AsSpan().Count(separator)), 1);
    }

    /// <summary>Whether a record is the line that spreadsheets write before the header, such as <c>sep=;</c>.</summary>
    public static bool IsHint(CsvRecord record) => record.Place.Row == 1 && record.Cells is [Hint, ""];
}
