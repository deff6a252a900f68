using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Daybook.Core.Features;

/// <summary>A string, number, Boolean, null or member name in a JSON text.</summary>
/// <param name="Path">The names and indexes that lead to it.</param>
/// <param name="Token">Its kind.</param>
/// <param name="Text">A string or name without its escapes; the JSON of anything else.</param>
/// <param name="Bytes">Where it is.</param>
internal sealed record JsonToken(string[] Path, JsonTokenType Token, string Text, Range Bytes)
{
    public bool IsValue => Token != JsonTokenType.PropertyName;

    /// <summary>Whether it says how to read the data: a name, metadata of the serializer, a shape stamp, or ciphertext.</summary>
    public bool IsStructure => !IsValue || Path is [.., "$type" or "$id" or "$ref" or "daybook.shape"] || Path.Contains(SealedBody.Member);

    /// <summary>The name of the member that has it, directly or in an array.</summary>
    public string Member => Path.LastOrDefault(name => !name.All(char.IsAsciiDigit)) ?? "";

    /// <summary>Its JSON Pointer (RFC 6901).</summary>
    public string Pointer => string.Concat(
        Path.Select(name => "/" + name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal)));
}

/// <summary>Finds and replaces single values in JSON. All other bytes stay as they are.</summary>
internal static class JsonValues
{
    private const int MostDepth = 1000;

    /// <returns>Null if the bytes are not JSON.</returns>
    public static List<JsonToken>? Read(ReadOnlySpan<byte> json)
    {
        try
        {
            var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = MostDepth });
            var tokens = new List<JsonToken>();
            reader.Read();
            Read(ref reader, [], tokens);
            return reader.Read() ? null : tokens;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <param name="json">The JSON.</param>
    /// <param name="replace">Returns the JSON that replaces a token; null to keep it.</param>
    /// <returns>Null if nothing changes, or the bytes are not JSON.</returns>
    public static byte[]? Replace(ReadOnlySpan<byte> json, Func<JsonToken, string?> replace)
    {
        var (written, at) = (new ArrayBufferWriter<byte>(), 0);
        foreach (var token in Read(json) ?? [])
        {
            if (replace(token) is not { } replacement)
                continue;
            written.Write(json[at..token.Bytes.Start]);
            Encoding.UTF8.GetBytes(replacement, written);
            at = token.Bytes.End.Value;
        }
        written.Write(json[at..]);
        return written.WrittenSpan.SequenceEqual(json) ? null : written.WrittenSpan.ToArray();
    }

    /// <summary>A text as a JSON string.</summary>
    public static string Quote(string text) => $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    /// <summary>The <see cref="JsonToken.Text"/> of a single value.</summary>
    public static string TextOf(string json) => Read(Encoding.UTF8.GetBytes(json))![0].Text;

    private static void Read(ref Utf8JsonReader reader, string[] path, List<JsonToken> tokens)
    {
        if (reader.TokenType == JsonTokenType.StartArray)
        {
            for (var i = 0; reader.Read() && reader.TokenType != JsonTokenType.EndArray; i++)
                Read(ref reader, [.. path, i.ToString(CultureInfo.InvariantCulture)], tokens);
        }
        else if (reader.TokenType == JsonTokenType.StartObject)
        {
            while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
            {
                tokens.Add(TokenAt(ref reader, path));
                reader.Read();
                Read(ref reader, [.. path, tokens[^1].Text], tokens);
            }
        }
        else
        {
            tokens.Add(TokenAt(ref reader, path));
        }
    }

    private static JsonToken TokenAt(ref Utf8JsonReader reader, string[] path)
    {
        var (start, isQuoted) = ((int)reader.TokenStartIndex, reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName);
        return new(path, reader.TokenType, isQuoted ? reader.GetString()! : Encoding.UTF8.GetString(reader.ValueSpan),
            start..(start + reader.ValueSpan.Length + (isQuoted ? 2 : 0)));
    }
}
