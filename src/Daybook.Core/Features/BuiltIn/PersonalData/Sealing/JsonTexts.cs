using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Daybook.Core.Features;

/// <summary>Finds the text values of JSON, and the places where other text quotes them.</summary>
internal static class JsonTexts
{
    /// <summary>A shorter value in ASCII is part of many words, so it counts only as a whole word.</summary>
    private const int ShortestPart = 3;

    /// <summary>A shorter number is more likely to be a version or a count in the message.</summary>
    private const int ShortestNumber = 4;

    private const string Hidden = "***";

    /// <summary>The string values at any depth, and optionally the numbers that are long enough to identify somebody.</summary>
    public static List<string> In(ReadOnlySpan<byte> json, bool withNumbers = false)
    {
        var texts = new List<string>();
        for (var reader = new Utf8JsonReader(json); reader.Read();)
        {
            if (reader.TokenType == JsonTokenType.String && reader.GetString() is { Length: > 0 } text)
                texts.Add(text);
            else if (withNumbers && reader.TokenType == JsonTokenType.Number && reader.ValueSpan.Length >= ShortestNumber)
                texts.Add(Encoding.UTF8.GetString(reader.ValueSpan));
        }
        return texts;
    }

    /// <summary>A text with asterisks in place of the values.</summary>
    public static string Redact(string text, IEnumerable<string> values) => values.OrderByDescending(value => value.Length)
        .Aggregate(text, Hide);

    /// <summary>JSON with asterisks in place of the values, wherever one of its strings quotes them.</summary>
    public static byte[] Redact(ReadOnlySpan<byte> json, List<string> values)
    {
        var (redacted, copied) = (new ArrayBufferWriter<byte>(), 0);
        for (var reader = new Utf8JsonReader(json); values.Count > 0 && reader.Read();)
        {
            if (reader.TokenType != JsonTokenType.String || reader.GetString() is not { } text || Redact(text, values) == text)
                continue;
            redacted.Write(json[copied..(int)reader.TokenStartIndex]);
            redacted.Write(Quote(Redact(text, values)));
            copied = (int)reader.BytesConsumed;
        }
        return [.. redacted.WrittenSpan, .. json[copied..]];
    }

    /// <summary>A text as a JSON string.</summary>
    public static byte[] Quote(string text) =>
        [(byte)'"', .. JsonEncodedText.Encode(Encoding.UTF8.GetBytes(text)).EncodedUtf8Bytes, (byte)'"'];

    private static string Hide(string text, string value)
    {
        if (value.Length >= ShortestPart || !Ascii.IsValid(value))
            return text.Replace(value, Hidden, StringComparison.OrdinalIgnoreCase);
        for (var at = text.Length - value.Length; at >= 0 && value.Any(char.IsAsciiLetterOrDigit); at--)
        {
            if (text.AsSpan(at).StartsWith(value, StringComparison.OrdinalIgnoreCase) && !IsInWord(at - 1) && !IsInWord(at + value.Length))
                text = string.Concat(text.AsSpan(0, at), Hidden, text.AsSpan(at + value.Length));
        }
        return text;

        bool IsInWord(int at) => (uint)at < text.Length && char.IsAsciiLetterOrDigit(text[at]);
    }
}
