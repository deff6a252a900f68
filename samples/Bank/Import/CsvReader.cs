using System.Runtime.CompilerServices;
using System.Text;

namespace Bank.Import;

/// <summary>
/// Reads the records of a CSV file in Unicode as a stream, in constant memory. Its header shows whether a comma, a semicolon or a tab
/// separates the cells.
/// </summary>
public static class CsvReader
{
    /// <summary>Reads the records, including the header.</summary>
    /// <param name="content">The bytes; stays open.</param>
    /// <param name="file">The name to use in messages.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="JournalFormatException">The content is not CSV, or not Unicode.</exception>
    public static async IAsyncEnumerable<CsvRecord> ReadAsync(
        Stream content, string file, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var reader = await CsvText.OpenAsync(content, cancellationToken);
        var buffer = new char[16 * 1024];
        var row = 1;
        var count = await FillAsync(reader, buffer, new CsvPlace(file, row), cancellationToken);
        var (separator, headerRow) = CsvSeparator.Of(new string(buffer, 0, count));
        var parser = new CsvParser(file, separator, headerRow);
        for (; count > 0; count = await FillAsync(reader, buffer, new CsvPlace(file, row), cancellationToken))
        {
            for (var i = 0; i < count; i++)
            {
                if (parser.Push(buffer[i]) is not { } record || CsvSeparator.IsHint(record))
                    continue;
                row = record.Place.Row;
                yield return record;
            }
        }
        if (parser.Finish() is { } last)
            yield return last;
    }

    private static async ValueTask<int> FillAsync(
        StreamReader reader, char[] buffer, CsvPlace last, CancellationToken cancellationToken)
    {
        try
        {
            return await reader.ReadBlockAsync(buffer, cancellationToken);
        }
        catch (DecoderFallbackException e)
        {
            var encoding = reader.CurrentEncoding.WebName.ToUpperInvariant();
            throw new JournalFormatException(last, null,
                $"after this row, the file is not valid {encoding} ({e.Message}); save it as UTF-8 ('CSV UTF-8' in Excel)");
        }
    }
}
