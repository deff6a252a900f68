namespace Bank.Import;

/// <summary>A record below a header: cells by the names of their columns.</summary>
/// <exception cref="JournalFormatException">It has more or fewer cells than the header.</exception>
public sealed class CsvRow(CsvHeader header, CsvRecord record)
{
    private readonly CsvRecord _record = record.Cells.Count == header.Count
        ? record
        : throw new JournalFormatException(record.Place, null, $"it has {record.Cells.Count} cells where the header has {header.Count}");

    /// <summary>Its place in the file.</summary>
    public CsvPlace Place => _record.Place;

    /// <summary>The cell in a column that the header has.</summary>
    public string this[string field] => _record.Cells[header.IndexOf(field)];

    /// <summary>How the cell in a column was written.</summary>
    public CsvStyle StyleOf(string field) => _record.Styles[header.IndexOf(field)];

    /// <summary>The error that names this row and one of its fields.</summary>
    public JournalFormatException Problem(string field, string problem) => new(Place, field, problem);
}

/// <summary>The places of the columns.</summary>
/// <exception cref="JournalFormatException">A column is named twice.</exception>
public sealed class CsvHeader(CsvRecord record)
{
    private readonly Dictionary<string, int> _index = record.Cells.Index()
        .Where(cell => cell.Item.Length > 0)
        .GroupBy(cell => cell.Item, StringComparer.OrdinalIgnoreCase)
        .ToDictionary(same => same.Key, same => same.Count() == 1
            ? same.First().Index
            : throw new JournalFormatException(record.Place, null, $"the header names the column '{same.Key}' twice"),
            StringComparer.OrdinalIgnoreCase);

    /// <summary>How many columns there are.</summary>
    public int Count => record.Cells.Count;

    /// <summary>The place of a column that exists.</summary>
    public int IndexOf(string field) => _index[field];
}
