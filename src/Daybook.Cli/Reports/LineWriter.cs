using System.Text;
using Daybook.Terminals;

namespace Daybook.Cli.Reports;

/// <summary>
/// The tool's standard output or error. Only <c>WriteLine</c> ends a line: control characters in a text, line breaks and tabs included,
/// are escaped. So no command has to know which of its texts come from users.
/// </summary>
internal sealed class LineWriter(TextWriter inner) : TextWriter(inner.FormatProvider)
{
    public override Encoding Encoding => inner.Encoding;

    private TextWriter Inner => inner;

    /// <summary>The writer behind one of the tool's.</summary>
    public static TextWriter Unwrap(TextWriter writer) => (writer as LineWriter)?.Inner ?? writer;

    /// <summary>A writer that keeps line breaks and tabs. Use it only for JSON, which escapes those of its values, and for texts that no
    /// user has written.</summary>
    public static TextWriter KeepingLayout(TextWriter writer) => TerminalText.Escaping(Unwrap(writer));

    public static async Task WriteLinesAsync(TextWriter writer, IEnumerable<string> lines)
    {
        foreach (var line in lines)
            await writer.WriteLineAsync(line).ConfigureAwait(false);
    }

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) => inner.Write(TerminalText.Escape(value ?? ""));

    public override void WriteLine() => inner.WriteLine();

    public override void WriteLine(string? value) => inner.WriteLine(TerminalText.Escape(value ?? ""));

    public override Task WriteAsync(string? value) => inner.WriteAsync(TerminalText.Escape(value ?? ""));

    public override Task WriteLineAsync() => inner.WriteLineAsync();

    public override Task WriteLineAsync(string? value) => inner.WriteLineAsync(TerminalText.Escape(value ?? ""));

    public override void Flush() => inner.Flush();

    public override Task FlushAsync() => inner.FlushAsync();
}
