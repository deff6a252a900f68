using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Daybook.Terminals;

namespace Daybook.Cli.Reports;

/// <summary>What a command finds, as text for people or as an array of JSON objects for programs (<c>--json</c>).</summary>
/// <param name="text">Makes the text.</param>
internal sealed class Report<T>(Func<IReadOnlyList<T>, string> text)
{
    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly Option<bool> _json = new("--json") { Description = "Print JSON." };

    /// <summary>With a line of text for each.</summary>
    public Report(Func<T, string> line)
        : this(rows => string.Join(Environment.NewLine, rows.Select(line)))
    {
    }

    /// <summary>With an aligned table.</summary>
    /// <param name="columns">Its titles, and what stands below them. Numbers are aligned to the right.</param>
    public Report(params (string Title, Func<T, object?> Value)[] columns)
        : this(rows => Table(rows, columns))
    {
    }

    public void AddTo(Command command) => command.Options.Add(_json);

    /// <summary>Whether JSON is wanted.</summary>
    public bool IsJson(ParseResult words) => words.GetValue(_json);

    public Task WriteAsync(ParseResult words, IReadOnlyList<T> rows) =>
        words.InvocationConfiguration.Output.WriteLineAsync(IsJson(words) ? JsonSerializer.Serialize(rows, s_json) : text(rows));

    private static string Table(IReadOnlyList<T> rows, (string Title, Func<T, object?> Value)[] columns)
    {
        var cells = rows.Select(row => Array.ConvertAll(columns, column => column.Value(row))).ToArray();
        var lines = cells.Select(row => Array.ConvertAll(row, Text)).Prepend(Array.ConvertAll(columns, column => column.Title)).ToArray();
        var widths = columns.Select((_, i) => lines.Max(line => line[i].Length)).ToArray();
        var right = columns.Select((_, i) => cells.Any(row => row[i] is int or long)).ToArray();
        return string.Join(Environment.NewLine, lines.Select(line =>
            string.Join("  ", line.Select((cell, i) => right[i] ? cell.PadLeft(widths[i]) : cell.PadRight(widths[i]))).TrimEnd()));
    }

    private static string Text(object? value) => value switch
    {
        null => "-",
        int or long => string.Create(CultureInfo.InvariantCulture, $"{value:N0}"),
        DateTimeOffset time => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture),
        _ => TerminalText.Escape(value.ToString()!),
    };
}
