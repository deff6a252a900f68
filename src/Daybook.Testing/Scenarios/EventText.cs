using System.Text;
using System.Text.RegularExpressions;

namespace Daybook.Testing.Scenarios;

/// <summary>Events as one line of text; two events are equal if their lines are.</summary>
internal static partial class EventText
{
    /// <summary>For example <c>account/alice#3 bank.withdrawn.v1 {"amount":30}</c>.</summary>
    public static string Line(StreamId stream, long version, string type, ReadOnlySpan<byte> data)
    {
        Span<char> text = new char[data.Length];
        return Encoding.UTF8.TryGetChars(data, text, out var length) && !text[..length].ContainsAny('\0', '\uFFFD')
            ? $"{stream}#{version} {type} {Stamp().Replace(new string(text[..length]), "")}"
            : $"{stream}#{version} {type} 0x{Convert.ToHexString(data)}";
    }

    /// <summary>The shape that a timer's command names, which says nothing about a scenario.</summary>
    [GeneratedRegex(",\"daybook\\.shape\":\"[0-9a-f]+\"")]
    private static partial Regex Stamp();
}
