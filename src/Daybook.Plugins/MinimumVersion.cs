using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Plugins;

/// <summary>
/// The oldest version of Daybook that a plugin needs: <c>0.2</c>, or the start of a range such as <c>[0.1,0.2)</c>. The end of a range
/// has no effect, because <see cref="RemovedApi"/> checks what the plugin really uses.
/// </summary>
[JsonConverter(typeof(Converter))]
internal sealed record MinimumVersion(Version Value)
{
    /// <returns>Null if the text is neither a version nor a range that contains one.</returns>
    private static Version? Parse(string? text) =>
        Version.TryParse(text, out var from)
        || (text is ['[', .. var both, ')'] && both.Split(',') is [var first, var last]
            && Version.TryParse(first, out from) && Version.TryParse(last, out var below) && from < below)
            ? from
            : null;

    private sealed class Converter : JsonConverter<MinimumVersion>
    {
        public override MinimumVersion Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new((reader.TokenType == JsonTokenType.String ? Parse(reader.GetString()) : null)
                ?? throw new JsonException("'daybook' must name the oldest version that the plugin needs, such as \"0.2\"."));

        public override void Write(Utf8JsonWriter writer, MinimumVersion value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Value.ToString());
    }
}
