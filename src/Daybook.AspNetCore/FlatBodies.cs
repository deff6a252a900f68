using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.AspNetCore;

/// <summary>Recognizes the types in which <see cref="BodyValidator"/> can find nothing, so that their bodies are parsed only once. Most
/// commands are of this kind: records of strings, ids and amounts.</summary>
internal static class FlatBodies
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, object> s_known = [];

    public static bool IsFlat(JsonTypeInfo contract) => (bool)s_known.GetValue(contract, static contract =>
        contract is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null }
        && (contract.UnmappedMemberHandling ?? contract.Options.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Disallow
        && contract.Properties.All(property => IsCheckedBySerializer(contract, property)));

    private static bool IsCheckedBySerializer(JsonTypeInfo contract, JsonPropertyInfo property) =>
        property is { AssociatedParameter: not null, IsExtensionData: false } && !BodyRules.NeedsValue(contract, property)
        && !BodyValidator.IsScalar(property.PropertyType)
        && contract.Options.TryGetTypeInfo(Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType, out var value)
        && value.Kind == JsonTypeInfoKind.None;
}
