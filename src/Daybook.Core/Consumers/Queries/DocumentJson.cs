using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Projections;

/// <summary>Provides the JSON options that read model stores use to serialize documents.</summary>
public static class DocumentJson
{
    /// <summary>The default System.Text.Json options. A trimmed program must use options with a source-generated context instead.</summary>
    public static JsonSerializerOptions Default => TypeReflection.IsSupported ? JsonSerializerOptions.Default : new();

    /// <summary>
    /// Copies JSON options for use by a single read model store, so that shared options do not keep an unloaded plugin's types in memory.
    /// </summary>
    /// <remarks>
    /// The default options are shared by the whole process and keep every serialized document type in memory, even after its plugin is
    /// unloaded.
    /// </remarks>
    public static JsonSerializerOptions Own(JsonSerializerOptions given)
    {
        ArgumentNullException.ThrowIfNull(given);
        var isUsual = given.TypeInfoResolver is null or DefaultJsonTypeInfoResolver { Modifiers.Count: 0 };
        return new JsonSerializerOptions(given) { TypeInfoResolver = isUsual && TypeReflection.IsSupported
            ? new BoundedContracts() : given.TypeInfoResolver };
    }
}
