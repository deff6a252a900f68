using System.CommandLine;
using System.Text.Json;

namespace Daybook.Cli.Reports;

/// <summary>What a command finds, as text for people or as an array of JSON objects for programs (<c>--json</c>).</summary>
/// <param name="text">Makes the lines of the text.</param>
internal sealed class Report<T>(Func<IReadOnlyCollection<T>, IEnumerable<string>> text)
{
    private const int RowsAtOnce = 1000;
    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly Option<bool> _json = new("--json") { Description = "Print JSON." };

    /// <summary>With a line of text for each.</summary>
    public Report(Func<T, string> line)
        : this(rows => rows.Select(line))
    {
    }

    /// <summary>With a <see cref="Table"/>.</summary>
    public Report(params (string Title, Func<T, object?> Value)[] columns)
        : this(rows => Table.Of(rows, columns))
    {
    }

    public void AddTo(Command command) => command.Options.Add(_json);

    /// <summary>Whether JSON is wanted.</summary>
    public bool IsJson(ParseResult words) => words.GetValue(_json);

    /// <param name="words">The command line.</param>
    /// <param name="rows">What was found. It may be enumerated several times, and is not copied.</param>
    /// <param name="ifEmpty">Replaces the text if there are no rows. It goes to standard error, so that a pipe gets only rows.</param>
    public async Task WriteAsync(ParseResult words, IReadOnlyCollection<T> rows, string? ifEmpty = null)
    {
        var console = words.InvocationConfiguration;
        if (IsJson(words))
            await WriteJsonAsync(LineWriter.KeepingLayout(console.Output), rows).ConfigureAwait(false);
        else if (rows.Count == 0 && ifEmpty is not null)
            await console.Error.WriteLineAsync(ifEmpty).ConfigureAwait(false);
        else
            await LineWriter.WriteLinesAsync(console.Output, text(rows)).ConfigureAwait(false);
    }

    /// <summary>Writes one array, from the elements of several short ones.</summary>
    private static async Task WriteJsonAsync(TextWriter output, IReadOnlyCollection<T> rows)
    {
        var before = "[";
        foreach (var some in rows.Chunk(RowsAtOnce))
        {
            await output.WriteAsync(before + JsonSerializer.Serialize(some, s_json)[1..^1].TrimEnd()).ConfigureAwait(false);
            before = ",";
        }
        await output.WriteLineAsync(rows.Count == 0 ? "[]" : $"{s_json.NewLine}]").ConfigureAwait(false);
    }
}
