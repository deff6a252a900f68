using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.AspNetCore;

/// <summary>Reads the times in bodies as <see cref="TimeText"/> does. The serializer would take one without an offset in the machine's
/// zone. An application's own converter comes first.</summary>
internal sealed class BodyTimes : JsonConverter<DateTimeOffset>
{
    public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        TimeText.Read(reader.GetString())?.Instant ?? throw new JsonException();

    public override DateTimeOffset ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Read(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value);
}
