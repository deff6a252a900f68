using System.Globalization;
using Daybook.Terminals;

namespace Daybook.Cli.Reports;

/// <summary>Formats rows as an aligned table.</summary>
internal static class Table
{
    /// <param name="rows">The rows. They are enumerated twice, so that none has to be kept.</param>
    /// <param name="columns">The titles and their values. Numbers are aligned to the right.</param>
    public static IEnumerable<string> Of<T>(IEnumerable<T> rows, params (string Title, Func<T, object?> Value)[] columns)
    {
        var titles = Array.ConvertAll(columns, column => column.Title);
        var (widths, right) = (Array.ConvertAll(titles, title => title.Length), new bool[columns.Length]);
        var cells = rows.Select(row => Array.ConvertAll(columns, column => column.Value(row)));
        foreach (var (i, cell) in cells.SelectMany(row => row.Index()))
        {
            widths[i] = Math.Max(widths[i], Text(cell).Length);
            right[i] |= cell is int or long or Identifier;
        }
        var lines = cells.Select(row => Array.ConvertAll(row, Text)).Prepend(titles);
        return lines.Select(line =>
            string.Join("  ", line.Select((cell, i) => right[i] ? cell.PadLeft(widths[i]) : cell.PadRight(widths[i]))).TrimEnd());
    }

    private static string Text(object? value) => value switch
    {
        null => "-",
        int or long => string.Create(CultureInfo.InvariantCulture, $"{value:N0}"),
        Identifier id => id.Number.ToString(CultureInfo.InvariantCulture),
        DateTimeOffset time => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture),
        _ => TerminalText.Escape(value.ToString()!), // here, because escapes count towards the width
    };

    /// <summary>A number that is typed into other commands, and is therefore shown without separators.</summary>
    internal readonly record struct Identifier(long Number);
}
