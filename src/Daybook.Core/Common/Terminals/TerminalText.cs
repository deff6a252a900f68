using System.Buffers;
using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;

namespace Daybook.Terminals;

/// <summary>Escapes control characters, so that untrusted text is safe to print to a terminal.</summary>
/// <remarks>
/// Control characters and the characters that reorder text are written as <c>\u001B</c>, so text from users cannot move the cursor, change
/// the window's title or hide other output. JSON stays valid and keeps its meaning.
/// </remarks>
public static class TerminalText
{
    private static readonly SearchValues<char> s_unsafe = SearchValues.Create([.. Enumerable.Range(0, 0x2070).Select(code => (char)code)
        .Where(c => char.IsControl(c) || c is (>= '\u202A' and <= '\u202E') or (>= '\u2066' and <= '\u2069'))]);

    /// <summary>
    /// Escapes control characters, including tabs and line breaks, so that untrusted text prints safely on one line of a terminal.
    /// </summary>
    public static string Escape(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Escape(text, keepsLayout: false);
    }

    /// <summary>
    /// Wraps a writer to escape control characters, so that untrusted text is safe to print to a terminal. Tabs and line breaks are kept.
    /// </summary>
    /// <param name="writer">The writer. Disposing the wrapper leaves it open.</param>
    public static TextWriter Escaping(TextWriter writer)
    {
        ArgumentNullException.ThrowIfNull(writer);
        return writer as EscapingWriter ?? new EscapingWriter(writer);
    }

    /// <summary>
    /// Wraps a logger to escape control characters in messages, text arguments and exceptions, so that they are safe to print to a
    /// terminal.
    /// </summary>
    public static ILogger Escaping(ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(logger);
        return logger as EscapingLogger ?? new EscapingLogger(logger);
    }

    /// <summary>
    /// Returns the original writer behind an <see cref="Escaping(TextWriter)"/> wrapper, so that you can write terminal control sequences.
    /// </summary>
    /// <remarks>Any other writer is returned as it is.</remarks>
    public static TextWriter Unwrap(TextWriter writer)
    {
        ArgumentNullException.ThrowIfNull(writer);
        return (writer as EscapingWriter)?.Inner ?? writer;
    }

    /// <summary>Wraps every logger of a factory.</summary>
    internal static ILoggerFactory? Escaping(ILoggerFactory? logging) =>
        logging is null or EscapingLoggerFactory ? logging : new EscapingLoggerFactory(logging);

    /// <returns>The same string if it has nothing to escape.</returns>
    internal static string Escape(string text, bool keepsLayout)
    {
        StringBuilder? escaped = null;
        var copied = 0;
        for (var i = 0; text.AsSpan(i).IndexOfAny(s_unsafe) is var skipped and >= 0; i++)
        {
            i += skipped;
            if (keepsLayout && text.AsSpan(i) is ['\t' or '\n', ..] or ['\r', '\n', ..])
                continue;
            (escaped ??= new()).Append(text, copied, i - copied).Append(CultureInfo.InvariantCulture, $"\\u{(int)text[i]:X4}");
            copied = i + 1;
        }
        return escaped?.Append(text, copied, text.Length - copied).ToString() ?? text;
    }
}
