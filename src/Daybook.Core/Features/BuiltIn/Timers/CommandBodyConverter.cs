using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Features;

/// <summary>Writes a command inside of JSON as what it is, for people to read; as base64 if another serializer has written it.</summary>
internal sealed class CommandBodyConverter : JsonConverter<byte[]>
{
    public override byte[] Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String ? reader.GetBytesFromBase64()
            : Encoding.UTF8.GetBytes(JsonElement.ParseValue(ref reader).GetRawText());

    public override void Write(Utf8JsonWriter writer, byte[] value, JsonSerializerOptions options)
    {
        if (IsObject(value))
            writer.WriteRawValue(value, skipInputValidation: true);
        else
            writer.WriteBase64StringValue(value);
    }

    private static bool IsObject(byte[] value)
    {
        try
        {
            var reader = new Utf8JsonReader(value);
            return reader.Read() && reader.TokenType == JsonTokenType.StartObject && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
