using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Daybook.Core.Features;

/// <summary>
/// JSON in a form that PostgreSQL's <c>jsonb</c> and SQLite accept. U+0000 and halves of surrogate pairs become U+FFFD, and numbers that
/// may exceed <c>numeric</c> become strings. Other characters lose their escapes, so that <c>like</c> finds them.
/// </summary>
internal static class StorableJson
{
    private const int MostDigits = 4000;
    private const int EscapeBytes = 6;

    /// <summary>Both databases limit the depth.</summary>
    public static JsonReaderOptions Reading { get; } = new() { MaxDepth = 256 };

    /// <returns>Null if the bytes are not JSON, or are nested too deeply.</returns>
    public static byte[]? Of(ReadOnlySpan<byte> json)
    {
        try
        {
            return Utf8.IsValid(json) ? Unescaped(WithSafeNumbers(json)) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <exception cref="JsonException">The bytes are not JSON.</exception>
    private static ReadOnlySpan<byte> WithSafeNumbers(ReadOnlySpan<byte> json)
    {
        var (changed, copied) = (default(ArrayBufferWriter<byte>), 0);
        for (var reader = new Utf8JsonReader(json, Reading); reader.Read();)
        {
            if (reader.TokenType != JsonTokenType.Number || IsSafe(reader.ValueSpan))
                continue;
            (changed ??= new()).Write([.. json[copied..(int)reader.TokenStartIndex], (byte)'"', .. reader.ValueSpan, (byte)'"']);
            copied = (int)reader.BytesConsumed;
        }
        changed?.Write(json[copied..]);
        return changed is null ? json : changed.WrittenSpan;
    }

    private static bool IsSafe(ReadOnlySpan<byte> number) => number.Length <= MostDigits
        && (number.IndexOfAny("eE"u8) is not (>= 0 and var at)
            || (int.TryParse(number[(at + 1)..], CultureInfo.InvariantCulture, out var exponent)
                && exponent is >= -MostDigits and <= MostDigits));

    /// <summary>In valid JSON, every backslash is in a string.</summary>
    private static byte[] Unescaped(ReadOnlySpan<byte> json)
    {
        if (json.IndexOf("\\u"u8) < 0)
            return json.ToArray();
        var plain = new ArrayBufferWriter<byte>(json.Length);
        for (var at = json.IndexOf((byte)'\\'); at >= 0; at = json.IndexOf((byte)'\\'))
        {
            plain.Write(json[..at]);
            json = json[(at + WriteEscape(json[at..], plain))..];
        }
        plain.Write(json);
        return plain.WrittenSpan.ToArray();
    }

    /// <returns>How many bytes it has consumed.</returns>
    private static int WriteEscape(ReadOnlySpan<byte> json, ArrayBufferWriter<byte> plain)
    {
        var unit = UnitAt(json);
        if (unit is null or (> '\0' and < ' ') or '"' or '\\')
        {
            var length = unit is null ? 2 : EscapeBytes;
            plain.Write(json[..length]);
            return length;
        }
        var isPair = Rune.TryCreate(unit.Value, UnitAt(json[EscapeBytes..]) ?? default, out var rune);
        if (!isPair && (unit == '\0' || !Rune.TryCreate(unit.Value, out rune)))
            rune = Rune.ReplacementChar;
        plain.Advance(rune.EncodeToUtf8(plain.GetSpan(4)));
        return isPair ? 2 * EscapeBytes : EscapeBytes;
    }

    private static char? UnitAt(ReadOnlySpan<byte> json) => json.StartsWith("\\u"u8)
        ? (char)ushort.Parse(json[2..EscapeBytes], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
        : null;
}
