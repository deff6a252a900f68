using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// Compares the content of two stored forms of a state. Each process enumerates hash sets and dictionaries in another order, so order
/// counts only in members that are known to be lists.
/// </summary>
internal static class StoredContent
{
    private static readonly FrozenSet<Type> s_sets = new[]
    {
        typeof(HashSet<>), typeof(ISet<>), typeof(IReadOnlySet<>), typeof(ImmutableHashSet<>), typeof(IImmutableSet<>),
        typeof(SortedSet<>), typeof(ImmutableSortedSet<>), // JSON does not store the comparer that gave them their order
    }.ToFrozenSet();

    /// <param name="one">A stored form.</param>
    /// <param name="other">Another.</param>
    /// <param name="contract">How the state is written; null when that is not known.</param>
    /// <param name="skipsComputed">Leaves out the computed properties of the state and of everything in it.</param>
    /// <returns>Null when they are not JSON.</returns>
    public static bool? AreEqual(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other, JsonTypeInfo? contract, bool skipsComputed)
    {
        try
        {
            return Canonical(JsonElement.Parse(one), contract, skipsComputed)
                == Canonical(JsonElement.Parse(other), contract, skipsComputed);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>A text that is the same for equal content.</summary>
    private static string Canonical(JsonElement value, JsonTypeInfo? contract, bool skipsComputed)
    {
        if (value.ValueKind == JsonValueKind.Object)
            return $"{{{string.Join(',', Members(value, DerivedOf(contract, value), skipsComputed).Order(StringComparer.Ordinal))}}}";
        if (value.ValueKind != JsonValueKind.Array)
            return value.GetRawText();
        var elements = value.EnumerateArray().Select(element => Canonical(element, ElementOf(contract), skipsComputed));
        return $"[{string.Join(',', contract is null || IsSet(contract.Type) ? elements.Order(StringComparer.Ordinal) : elements)}]";
    }

    private static IEnumerable<string> Members(JsonElement value, JsonTypeInfo? contract, bool skipsComputed)
    {
        foreach (var member in value.EnumerateObject())
        {
            var property = contract?.Kind == JsonTypeInfoKind.Object
                ? contract.Properties.FirstOrDefault(known => known.Name == member.Name)
                : null;
            var isComputed = property is not null && !contract!.Reads(property);
            if (isComputed && skipsComputed)
                continue;
            var inner = property is null ? ElementOf(contract) : isComputed ? null : ContractOf(property.PropertyType, property.Options);
            yield return $"{member.Name.Length}:{member.Name}{Canonical(member.Value, inner, skipsComputed)}";
        }
    }

    private static JsonTypeInfo? DerivedOf(JsonTypeInfo? contract, JsonElement value) =>
        contract?.PolymorphismOptions is { } options && value.TryGetProperty(options.TypeDiscriminatorPropertyName, out var name)
        && options.DerivedTypes.FirstOrDefault(derived => $"{derived.TypeDiscriminator}" == name.ToString()).DerivedType is { } type
            ? ContractOf(type, contract.Options)
            : contract;

    private static JsonTypeInfo? ElementOf(JsonTypeInfo? contract) =>
        contract?.ElementType is { } element ? ContractOf(element, contract.Options) : null;

    private static JsonTypeInfo? ContractOf(Type type, JsonSerializerOptions options) =>
        options.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out var contract) ? contract : null;

    public static bool IsSet(Type? type) =>
        type is not null && ((type.IsGenericType && s_sets.Contains(type.GetGenericTypeDefinition())) || IsSet(type.BaseType));
}
