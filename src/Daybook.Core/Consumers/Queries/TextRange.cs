using System.Text;

namespace Daybook.Projections.Queries;

/// <summary>Turns a prefix into a range in code point order. Daybook.Postgres compiles this file too.</summary>
internal static class TextRange
{
    /// <summary>The least text that is greater than all texts with the prefix; null if there is none.</summary>
    public static string? EndOf(string prefix)
    {
        for (var rest = prefix.AsSpan(); !rest.IsEmpty;)
        {
            _ = Rune.DecodeLastFromUtf16(rest, out var last, out var length);
            rest = rest[..^length];
            if (last.Value < 0x10FFFF)
                return string.Concat(rest, char.ConvertFromUtf32(last.Value == 0xD7FF ? 0xE000 : last.Value + 1));
        }
        return null;
    }
}
