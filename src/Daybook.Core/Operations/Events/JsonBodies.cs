using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Daybook.Terminals;

namespace Daybook.Core.Operations;

/// <summary>The forms of a body that is JSON. The serializer escapes every character outside ASCII, and the tool prints them as they are.
/// </summary>
internal static class JsonBodies
{
    /// <returns>Null if the bytes are not JSON that can be written again, or are nested deeper than 64 levels.</returns>
    public static JsonElement? Parse(ReadOnlySpan<byte> body)
    {
        try
        {
            if (!Utf8.IsValid(body))
                return null;
            var json = JsonElement.Parse(body);
            if (body.IndexOf("\\ud"u8) >= 0 || body.IndexOf("\\uD"u8) >= 0)
                _ = Printed(json); // throws for half a surrogate pair
            return json;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>As the tool prints it, without whitespace.</summary>
    public static byte[] Printed(JsonElement json) => Write(json, JavaScriptEncoder.UnsafeRelaxedJsonEscaping);

    /// <summary>As the default serializer stores it.</summary>
    public static byte[] Escaped(JsonElement json) => Write(json, JavaScriptEncoder.Default);

    /// <summary>Whether printing a body, even to a terminal, keeps every byte.</summary>
    public static bool IsPrintedAsStored(JsonElement json, ReadOnlySpan<byte> body) => body.SequenceEqual(Printed(json))
        && (Ascii.IsValid(body) || (Encoding.UTF8.GetString(body) is var text && TerminalText.Escape(text) == text));

    /// <summary>Whether a content type is JSON. An event without one has what the serializer wrote.</summary>
    public static bool IsJsonType(string? contentType) =>
        contentType is null || contentType.Split(';')[0].TrimEnd().EndsWith("json", StringComparison.OrdinalIgnoreCase);

    private static byte[] Write(JsonElement json, JavaScriptEncoder encoder)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = encoder }))
            json.WriteTo(writer);
        return buffer.WrittenSpan.ToArray();
    }
}
