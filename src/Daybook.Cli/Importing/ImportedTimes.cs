using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Cli.Importing;

/// <summary>Reads the <c>time</c> of an event in a file. The serializer would take one without an offset in the machine's zone.</summary>
internal sealed class ImportedTimes : JsonConverter<DateTimeOffset>
{
    private const int MostShown = 60;

    /// <summary>The first time that had no offset; null if all had one.</summary>
    public string? FirstWithoutOffset { get; private set; }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the value is not a time.</exception>
    public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType == JsonTokenType.Null)
            return default;
        var text = reader.TokenType == JsonTokenType.String ? reader.GetString() : null;
        if (TimeText.Read(text) is not { } time)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"\"time\" is '{Encoding.UTF8.GetString(reader.ValueSpan[..Math.Min(reader.ValueSpan.Length, MostShown)])}', which is " +
                "not a valid time. Use text in the form 2026-03-31T17:00:00Z or 2026-03-31 19:00:00+02:00.");
        FirstWithoutOffset ??= time.Offset is null ? text : null;
        return time.Instant;
    }

    public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value);
}
