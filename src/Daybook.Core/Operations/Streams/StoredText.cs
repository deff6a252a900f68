using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Daybook.Core.Operations;

/// <summary>Bodies and states as text for people. A browser would round long numbers, so it never reads them as JSON.</summary>
internal static class StoredText
{
    private const int MostBytes = 64 * 1024;

    private static readonly JsonWriterOptions s_indented = new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Of(ReadOnlySpan<byte> body)
    {
        if (body.Length > MostBytes)
            return $"{body.Length} bytes, too many to be shown";
        return EventJson.ParseBody(body) is { } json
            ? Of(json)
            : $"{body.Length} bytes: {Convert.ToHexStringLower(body[..Math.Min(body.Length, 64)])}{(body.Length > 64 ? "…" : "")}";
    }

    public static string Of(JsonElement value)
    {
        using var buffer = new MemoryStream();
        using (var writer = new Utf8JsonWriter(buffer, s_indented))
            value.WriteTo(writer);
        return Encoding.UTF8.GetString(buffer.GetBuffer(), 0, (int)buffer.Length);
    }
}
