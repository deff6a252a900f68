using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace Daybook.Orleans.Storage;

/// <summary>Writes bytes that are a JSON object as they are, so that people can read them in a stream, and all others as Base64. Either
/// way the same bytes come back.</summary>
internal sealed class EmbeddedJsonConverter : JsonConverter<byte[]>
{
    /// <summary>Readers stop at a depth of 64, and the object is nested in an event or a report.</summary>
    private const int MaxDepth = 48;

    public override byte[] Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType == JsonTokenType.String)
            return reader.GetBytesFromBase64();
        using var document = JsonDocument.ParseValue(ref reader);
        return JsonMarshal.GetRawUtf8Value(document.RootElement).ToArray();
    }

    public override void Write(Utf8JsonWriter writer, byte[] value, JsonSerializerOptions options)
    {
        if (IsObject(value))
            writer.WriteRawValue(value, skipInputValidation: true);
        else
            writer.WriteBase64StringValue(value);
    }

    private static bool IsObject(ReadOnlySpan<byte> bytes)
    {
        if (bytes is not [(byte)'{', .., (byte)'}'] || !Utf8.IsValid(bytes))
            return false;
        try
        {
            var reader = new Utf8JsonReader(bytes, new JsonReaderOptions { MaxDepth = MaxDepth });
            return reader.Read() && reader.TrySkip() && reader.BytesConsumed == bytes.Length;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
