namespace Bank.Import;

/// <summary>A row of a file.</summary>
/// <param name="File">The path as it was given.</param>
/// <param name="Row">The number of the line it begins on, from 1; the header is usually row 1.</param>
public readonly record struct CsvPlace(string File, int Row)
{
    /// <inheritdoc/>
    public override string ToString() => $"{File}, row {Row}";
}

/// <summary>How a cell was written.</summary>
public enum CsvStyle
{
    /// <summary>Only its text.</summary>
    Bare,

    /// <summary>With spaces before or after it.</summary>
    Padded,

    /// <summary>In quotes.</summary>
    Quoted,
}

/// <summary>One record of a CSV file.</summary>
/// <param name="Place">Where it begins.</param>
/// <param name="Separator">The separator of its cells.</param>
/// <param name="Cells">Its cells, without quotes and without the spaces around them.</param>
public sealed record CsvRecord(CsvPlace Place, char Separator, IReadOnlyList<string> Cells)
{
    /// <summary>How each of its cells was written.</summary>
    public IReadOnlyList<CsvStyle> Styles { get; init; } = [];

    /// <summary>Whether all cells are empty, as in the empty rows of spreadsheets.</summary>
    public bool IsBlank => Cells.All(cell => cell.Length == 0);
}
