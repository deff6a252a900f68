namespace Bank.Import;

/// <summary>A row of a file.</summary>
/// <param name="File">The path as it was given.</param>
/// <param name="Row">The number of the line it begins on, from 1; 0 for the file as a whole.</param>
public readonly record struct CsvPlace(string File, int Row = 0)
{
    /// <inheritdoc/>
    public override string ToString() => Row == 0 ? File : $"{File}, row {Row}";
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
/// <param name="Styles">How each of its cells was written.</param>
public sealed record CsvRecord(CsvPlace Place, char Separator, IReadOnlyList<string> Cells, IReadOnlyList<CsvStyle> Styles);
