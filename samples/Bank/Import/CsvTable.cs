using System.Text;
using CsvHelper;

namespace Bank.Import;

/// <summary>The records of a file that are not blank. Its header shows whether commas, semicolons or tabs separate them.</summary>
/// <param name="Title">The records above the header.</param>
/// <param name="Header">The first record that has the columns of a dialect.</param>
/// <param name="Rows">The records below it.</param>
internal sealed record CsvTable(List<CsvRecord> Title, CsvRecord Header, List<CsvRecord> Rows)
{
    private const string SaveAsUtf8 = "save it as UTF-8 ('CSV UTF-8' in Excel)";

    /// <summary>Without its byte order mark, a reader would exchange it for a lenient encoding when the file has one.</summary>
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <exception cref="JournalFormatException">The content is not Unicode, is not CSV, or has no known header.</exception>
    public static async Task<CsvTable> ReadAsync(Stream content, string file, CancellationToken cancellationToken)
    {
        var text = await ReadTextAsync(content, new CsvPlace(file), cancellationToken);
        var firstRecords = new List<CsvRecord>();
        foreach (var separator in ",;\t")
        {
            var malformed = new List<CsvPlace>();
            var records = Parse(text, file, separator, malformed);
            var start = records.FindIndex(record => !JournalDialect.Nearest(record).Lacking(record).Any());
            firstRecords.AddRange(records.Take(10));
            if (start < 0)
                continue;
            if (malformed.Find(place => place.Row >= records[start].Place.Row) is { Row: > 0 } row)
                throw new JournalFormatException(row, null,
                    "a quote is misplaced or never closed; put the whole cell in quotes, and double each quote inside it");
            return new CsvTable(records[..start], records[start], records[(start + 1)..]);
        }
        throw text.Contains('\0', StringComparison.Ordinal)
            ? new JournalFormatException(new CsvPlace(file), null,
                $"the file has zero bytes, as a workbook or UTF-16 without a byte order mark has; {SaveAsUtf8}")
            : NoHeader(file, firstRecords);
    }

    private static async Task<string> ReadTextAsync(Stream content, CsvPlace file, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(content, StrictUtf8, detectEncodingFromByteOrderMarks: true, leaveOpen: true);
        try
        {
            var text = await reader.ReadToEndAsync(cancellationToken);
            // After the mark of UTF-16 or UTF-32, the reader replaces invalid bytes instead of throwing.
            return reader.CurrentEncoding is UTF8Encoding || !text.Contains('\uFFFD', StringComparison.Ordinal) ? text : throw Invalid();
        }
        catch (DecoderFallbackException)
        {
            throw Invalid();
        }

        JournalFormatException Invalid() =>
            new(file, null, $"the file is not valid {reader.CurrentEncoding.WebName.ToUpperInvariant()}; {SaveAsUtf8}");
    }

    private static List<CsvRecord> Parse(string text, string file, char separator, List<CsvPlace> malformed)
    {
        using var reader = CsvReader.FromText(text, new CsvReaderOptions
        {
            Separator = separator,
            HasHeader = false,
            TrimWhitespace = true,
            TrackLineNumbers = true,
            OnMalformedRecord = record => malformed.Add(new CsvPlace(file, (int)record.LineNumber)),
        });
        var records = new List<CsvRecord>();
        while (reader.Read())
        {
            var columns = Enumerable.Range(0, reader.FieldCount);
            records.Add(new CsvRecord(new CsvPlace(file, (int)reader.LineNumber), separator,
                [.. columns.Select(i => reader.GetString(i).Trim())], [.. columns.Select(i => StyleOf(reader.GetRawSpan(i)))]));
        }
        return records.FindAll(record => record.Cells.Any(cell => cell.Length > 0));
    }

    private static CsvStyle StyleOf(ReadOnlySpan<byte> cell) =>
        cell.Contains((byte)'"') ? CsvStyle.Quoted : cell is [(byte)' ', ..] or [.., (byte)' '] ? CsvStyle.Padded : CsvStyle.Bare;

    /// <summary>A title is narrower than the table, so the first of the fullest rows is probably meant as the header.</summary>
    private static JournalFormatException NoHeader(string file, List<CsvRecord> records) =>
        records.MaxBy(record => record.Cells.Count(cell => cell.Length > 0)) is { } header
            ? new(header.Place, null, $"the header '{string.Join(',', header.Cells)}' is unknown; expected the columns of " +
                $"'hledger print -O csv' or those of '{BeancountDialect.Export}'. " +
                $"It lacks '{string.Join("', '", JournalDialect.Nearest(header).Lacking(header))}'")
            : new(new CsvPlace(file, 1), null, "the file is empty; a header was expected");
}
