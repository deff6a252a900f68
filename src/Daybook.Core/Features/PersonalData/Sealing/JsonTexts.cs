using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Daybook.Core.Features;

/// <summary>Finds the text values of JSON, and the places where other text quotes them.</summary>
internal static class JsonTexts
{
    /// <summary>Shorter values occur in any sentence.</summary>
    private const int Shortest = 3;

    /// <summary>The string values at any depth.</summary>
    public static List<string> In(ReadOnlySpan<byte> json)
    {
        var texts = new List<string>();
        for (var reader = new Utf8JsonReader(json); reader.Read();)
        {
            if (reader.TokenType == JsonTokenType.String && reader.GetString() is { Length: >= Shortest } text)
                texts.Add(text);
        }
        return texts;
    }

    /// <summary>Whether one of the texts contains one of the values, ignoring case.</summary>
    public static bool Quotes(List<string> texts, IEnumerable<string> values) =>
        values.Any(value => texts.Exists(text => text.Contains(value, StringComparison.OrdinalIgnoreCase)));

    /// <summary>A text with asterisks in place of the values.</summary>
    public static string Redact(string text, IEnumerable<string> values) => values.OrderByDescending(value => value.Length)
        .Aggregate(text, (rest, value) => rest.Replace(value, "***", StringComparison.OrdinalIgnoreCase));

    /// <summary>JSON with asterisks in place of the values, wherever one of its strings quotes them.</summary>
    public static byte[] Redact(ReadOnlySpan<byte> json, List<string> values)
    {
        var (redacted, copied) = (new ArrayBufferWriter<byte>(), 0);
        for (var reader = new Utf8JsonReader(json); values.Count > 0 && reader.Read();)
        {
            if (reader.TokenType != JsonTokenType.String || reader.GetString() is not { } text || !Quotes([text], values))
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
}
