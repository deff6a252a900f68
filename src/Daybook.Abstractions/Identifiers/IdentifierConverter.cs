using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook;

/// <summary>
/// A JSON converter that writes Daybook's id types, such as <c>StreamId</c> and <c>StreamVersion</c>, as plain strings or numbers instead
/// of objects.
/// </summary>
/// <remarks>
/// Outcomes and projection statuses already use it. Add it to an API's JSON options to show other identifiers this way. Do not add it to
/// the book's options, because events and states store identifiers in a different format.
/// <para>A version is written as <c>3</c>, and a position as <c>"1@17"</c> (partition 1, offset 17).</para>
/// </remarks>
public sealed class IdentifierConverter : JsonConverterFactory
{
    private static readonly Dictionary<Type, JsonConverter> s_converters = new JsonConverter[]
    {
        new OfPosition(),
        new OfStreams(),
        new Of<StreamId, string?>(id => id.Value, value => new(value!), JsonMetadataServices.StringConverter),
        new Of<CommandId, Guid>(id => id.Value, value => new(value), JsonMetadataServices.GuidConverter),
        new Of<PartitionId, int>(id => id.Value, value => new(value), JsonMetadataServices.Int32Converter),
        new Of<StreamVersion, long>(id => id.Value, value => new(value), JsonMetadataServices.Int64Converter),
        new Of<JournalOffset, long>(id => id.Value, value => new(value), JsonMetadataServices.Int64Converter),
        new Of<Epoch, long>(id => id.Value, value => new(value), JsonMetadataServices.Int64Converter),
        new Of<LedgerId, long>(id => id.Value, value => new(value), JsonMetadataServices.Int64Converter),
        new Of<EntryId, long>(id => id.Value, value => new(value), JsonMetadataServices.Int64Converter),
    }.ToDictionary(converter => converter.Type!);

    /// <inheritdoc/>
    public override bool CanConvert(Type typeToConvert) => s_converters.ContainsKey(typeToConvert);

    /// <inheritdoc/>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the type is not a Daybook identifier.</exception>
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        s_converters.GetValueOrDefault(typeToConvert)
        ?? throw new DaybookException(ErrorCode.InvalidArgument, $"'{typeToConvert}' is not a Daybook identifier type.");

    /// <param name="read">The value of an identifier.</param>
    /// <param name="make">The identifier of a value.</param>
    /// <param name="plain">Writes and reads values where the options know none: source-generated contexts may lack them.</param>
    private sealed class Of<T, TValue>(Func<T, TValue> read, Func<TValue, T> make, JsonConverter<TValue> plain) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            make(InfoIn(options) is { } info ? JsonSerializer.Deserialize(ref reader, info)!
                : plain.Read(ref reader, typeof(TValue), options)!);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            if (InfoIn(options) is { } info)
                JsonSerializer.Serialize(writer, read(value), info);
            else
                plain.Write(writer, read(value), options);
        }

        private static JsonTypeInfo<TValue>? InfoIn(JsonSerializerOptions options) =>
            options.TryGetTypeInfo(typeof(TValue), out var info) ? (JsonTypeInfo<TValue>)info : null;
    }

    private sealed class OfStreams : JsonConverter<IReadOnlyList<StreamId>>
    {
        public override IReadOnlyList<StreamId> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            [.. JsonElement.ParseValue(ref reader).EnumerateArray().Select(name => new StreamId(name.GetString()!))];

        public override void Write(Utf8JsonWriter writer, IReadOnlyList<StreamId> value, JsonSerializerOptions options)
        {
            writer.WriteStartArray();
            foreach (var stream in value)
                writer.WriteStringValue(stream.Value);
            writer.WriteEndArray();
        }
    }

    private sealed class OfPosition : JsonConverter<Position>
    {
        public override Position Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString()!.Split('@') is [var partition, var offset]
                && int.TryParse(partition, CultureInfo.InvariantCulture, out var p)
                && long.TryParse(offset, CultureInfo.InvariantCulture, out var o)
                ? new Position(new PartitionId(p), new JournalOffset(o))
                : throw new JsonException("A position must have the form \"1@17\".");

        public override void Write(Utf8JsonWriter writer, Position value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }
}
