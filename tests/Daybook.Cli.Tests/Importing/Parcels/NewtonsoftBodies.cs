using System.Text.Json;
using System.Text.Json.Serialization;
using Newtonsoft.Json.Serialization;
using Weasel.Core;
using JsonNet = Newtonsoft.Json;

namespace Daybook.Cli.Tests.Importing.Parcels;

/// <summary>Has Marten write and read events with Newtonsoft.Json, and with the settings of its own <c>JsonNetSerializer.cs</c> and
/// <c>JsonNetContractResolver.cs</c>.</summary>
internal sealed class NewtonsoftBodies(Casing casing, EnumStorage enums) : JsonConverterFactory
{
    public JsonNet.JsonSerializerSettings Settings { get; } = new()
    {
        TypeNameHandling = JsonNet.TypeNameHandling.Auto,
        MetadataPropertyHandling = JsonNet.MetadataPropertyHandling.ReadAhead,
        Converters = enums == EnumStorage.AsString ? [new JsonNet.Converters.StringEnumConverter()] : [],
        ContractResolver = new DefaultContractResolver
        {
            NamingStrategy = casing switch
            {
                Casing.CamelCase => new CamelCaseNamingStrategy(processDictionaryKeys: true, overrideSpecifiedNames: true),
                Casing.SnakeCase => new SnakeCaseNamingStrategy(processDictionaryKeys: true, overrideSpecifiedNames: true),
                _ => null,
            },
        },
    };

    public override bool CanConvert(Type typeToConvert) => typeToConvert.IsDefined(typeof(EventTypeAttribute), inherit: false);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Converter<>).MakeGenericType(typeToConvert), Settings)!;

    private sealed class Converter<T>(JsonNet.JsonSerializerSettings settings) : JsonConverter<T>
    {
        public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonNet.JsonConvert.DeserializeObject<T>(JsonElement.ParseValue(ref reader).GetRawText(), settings);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteRawValue(JsonNet.JsonConvert.SerializeObject(value, settings));
    }
}
