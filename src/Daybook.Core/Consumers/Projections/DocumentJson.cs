using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Projections;

/// <summary>How a sink of read models writes documents as JSON.</summary>
public static class DocumentJson
{
    /// <summary>The defaults of System.Text.Json. In a trimmed program, they know no documents: there,
    /// options need a source-generated context.</summary>
    public static JsonSerializerOptions Default => TypeReflection.IsSupported ? JsonSerializerOptions.Default : new();

    /// <summary>
    /// The same options for one sink alone. The usual ones are shared by the whole process, and keep the type of every document in memory
    /// that was ever written with them, also when its plugin is gone.
    /// </summary>
    public static JsonSerializerOptions Own(JsonSerializerOptions given)
    {
        ArgumentNullException.ThrowIfNull(given);
        var isUsual = given.TypeInfoResolver is null or DefaultJsonTypeInfoResolver { Modifiers.Count: 0 };
        return new JsonSerializerOptions(given) { TypeInfoResolver = isUsual && TypeReflection.IsSupported
            ? new DefaultJsonTypeInfoResolver() : given.TypeInfoResolver };
    }
}
