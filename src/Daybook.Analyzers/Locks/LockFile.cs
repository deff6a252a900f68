using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Daybook.Analyzers.Locks;

/// <summary>The file <c>daybook.events.lock</c>: a line for each shape that an event has had, with the event's name.
/// Lines that begin with <c>#</c> are comments.</summary>
internal static class LockFile
{
    public const string Name = "daybook.events.lock";

    public static AdditionalText? In(IEnumerable<AdditionalText> files) =>
        files.FirstOrDefault(file => Path.GetFileName(file.Path) == Name);

    /// <summary>The shapes by the names of their events.</summary>
    public static ILookup<string, string> Read(SourceText text) =>
        text.Lines.Select(line => line.ToString().Trim()).Where(line => line.Length > 0 && line[0] != '#')
            .ToLookup(NameOf, line => line.Substring(NameOf(line).Length).Trim(), StringComparer.Ordinal);

    /// <summary>The text with one more line for an event, in the order of the names. Lines end as the first one does.</summary>
    /// <param name="text">The file.</param>
    /// <param name="line">The line.</param>
    /// <param name="replaces">Whether the event's other lines are removed.</param>
    public static SourceText With(SourceText text, string line, bool replaces)
    {
        var lines = text.Lines.Select(l => l.ToString()).Where(l => l.Trim().Length > 0).ToList();
        lines.RemoveAll(old => replaces && NameOf(old.Trim()) == NameOf(line));
        var next = lines.FindIndex(other => other[0] != '#' && string.CompareOrdinal(NameOf(other.Trim()), NameOf(line)) > 0);
        lines.Insert(next < 0 ? lines.Count : next, line);
        var end = text.ToString(TextSpan.FromBounds(text.Lines[0].End, text.Lines[0].EndIncludingLineBreak)) is { Length: > 0 } first
            ? first
            : "\n";
        return SourceText.From(string.Join(end, lines) + end, text.Encoding);
    }

    private static string NameOf(string line) => line.Split(' ')[0];
}
