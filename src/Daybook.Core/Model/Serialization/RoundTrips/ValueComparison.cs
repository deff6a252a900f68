using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Daybook.Core.Model;

/// <summary>
/// Compares a value with the copy that a serializer made of it, field by field. It does not trust <c>Equals</c>, which may look at an id
/// only. Collections may change their class. Safe for many threads.
/// </summary>
/// <param name="includesIgnored">Whether members that the serializer is told to ignore count too, except private caches.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class ValueComparison(bool includesIgnored = false)
{
    private readonly ConcurrentDictionary<Type, FieldInfo[]> _fields = new();

    /// <returns>The first member that differs and the remedy; null if none does.</returns>
    public string? Difference(object value, object? copy) => Compare(value, copy, new(ReferenceEqualityComparer.Instance)) is { } found
        ? $"'{value.GetType().Name}{found.Path}' {found.What}. {found.Remedy ?? "Check its converter, constructor and setter"}."
        : null;

    private Found? Compare(object? value, object? copy, HashSet<object> outer)
    {
        if (ReferenceEquals(value, copy))
            return null;
        if (value is null || copy is null)
            return new(copy is null ? "comes back as null" : "comes back with a value instead of null");
        if (AreEqualLeaves(value, copy) is { } areEqual)
            return areEqual ? null : new("comes back with another value");
        if (!outer.Add(value))
            return null; // a reference to its owner
        var found = (Listed(value), Listed(copy)) is ({ } items, { } copies) ? CompareCollections(items, copies, outer)
            : value.GetType() != copy.GetType() ? Retyped(value, copy)
            : CompareFields(value, copy, outer);
        outer.Remove(value);
        return found;
    }

    private Found? CompareFields(object value, object copy, HashSet<object> outer)
    {
        foreach (var field in _fields.GetOrAdd(value.GetType(), FieldsOf))
        {
            if (Compare(field.GetValue(value), field.GetValue(copy), outer) is { } found)
                return new(found.What, found.Remedy ?? RemedyFor(field), $".{StoredMembers.NameOf(field)}{found.Path}");
        }
        return null;
    }

    private Found? CompareCollections(IEnumerable value, IEnumerable copy, HashSet<object> outer)
    {
        List<object?> items = [.. value.Cast<object?>()], copies = [.. copy.Cast<object?>()];
        if (items.Count != copies.Count)
            return new($"comes back with {copies.Count} items instead of {items.Count}");
        for (var i = 0; i < items.Count; i++)
        {
            if (Compare(items[i], copies[i], outer) is not { } found)
                continue;
            var other = IsUnordered(copy.GetType()) ? copies.FindIndex(i, each => Compare(items[i], each, outer) is null) : -1;
            if (other < 0)
                return found with { Path = $"[{i}]{found.Path}" };
            (copies[i], copies[other]) = (copies[other], copies[i]);
        }
        return value.GetType() == copy.GetType() ? CompareFields(value, copy, outer) : null;
    }

    /// <returns>Null if the values have to be compared by their parts.</returns>
    public static bool? AreEqualLeaves(object value, object copy) => (value, copy) switch
    {
        (DateTime one, DateTime other) => one == other && one.Kind == other.Kind,
        (DateTimeOffset one, DateTimeOffset other) => one.EqualsExact(other),
        (JsonElement one, JsonElement other) => JsonElement.DeepEquals(one, other),
        (JsonDocument one, JsonDocument other) => JsonElement.DeepEquals(one.RootElement, other.RootElement),
        (JsonNode one, JsonNode other) => JsonNode.DeepEquals(one, other),
        (byte[] one, byte[] other) => one.AsSpan().SequenceEqual(other),
        (Delegate one, Delegate other) => one.Method == other.Method,
        _ when value.GetType() != copy.GetType() => null,
        _ when KnownTypes.IsIdentity(value.GetType()) || value is Uri or Pointer or MemberInfo or nint or nuint => value.Equals(copy),
        _ => value.GetType() is { IsGenericType: false } type && KnownTypes.IsOfFramework(type) && value.Equals(copy) ? true : null,
    };

    private static IEnumerable? Listed(object value) => value switch
    {
        string => null,
        IEnumerable items => items,
        _ => value.GetType() is { Namespace: "System", Name: "Memory`1" or "ReadOnlyMemory`1" } memory
            ? (IEnumerable?)memory.GetMethod(nameof(Memory<>.ToArray))!.Invoke(value, null)
            : null,
    };

    private static bool IsUnordered(Type type) => type.GetInterfaces().Any(
        face => face.Name is "ISet`1" or "IReadOnlySet`1" or "IDictionary`2" or "IReadOnlyDictionary`2" or nameof(IDictionary));

    /// <summary>The framework's collections are compared by their items alone.</summary>
    private FieldInfo[] FieldsOf(Type type) =>
    [
        .. StoredMembers.Fields(type).Where(field => (!IsLeftOut(field) || (includesIgnored && !IsCache(field)))
            && !(type.IsAssignableTo(typeof(IEnumerable))
                && (KnownTypes.IsOfFramework(field.DeclaringType!) || KnownTypes.IsFSharpCollection(type)))),
    ];

    private static bool IsCache(FieldInfo field) => StoredMembers.PropertyOf(field) is { } property
        ? property.SetMethod is null && !StoredMembers.IsPlain(property)
        : field.IsPrivate;

    /// <summary>Other serializers have their own attributes, such as <c>[IgnoreDataMember]</c>.</summary>
    public static bool IsLeftOut(FieldInfo field) => StoredMembers.IsLeftOutOnPurpose(field)
        || field.CustomAttributes.Concat(StoredMembers.PropertyOf(field)?.CustomAttributes ?? []).Select(mark => mark.AttributeType.Name)
            .Any(name => name == nameof(NonSerializedAttribute)
                || (name.Contains("Ignore", StringComparison.Ordinal) && !name.StartsWith("Json", StringComparison.Ordinal)));

    private static Found Retyped(object value, object copy) => new(
        $"is a '{value.GetType().Name}', but comes back as a '{copy.GetType().Name}'",
        "Declare the member with its exact type, or mark the base type with [JsonDerivedType]");

    private static string? RemedyFor(FieldInfo field)
    {
        var name = $"'{field.DeclaringType!.Name}.{StoredMembers.NameOf(field)}'";
        return StoredMembers.PropertyOf(field) switch
        {
            _ when field.DeclaringType.Name.StartsWith("ValueTuple`", StringComparison.Ordinal) => "Use a record instead of a tuple",
            _ when KnownTypes.IsOfFramework(field.DeclaringType) => null,
            _ when IsLeftOut(field) => $"The serializer ignores {name}, so remove that attribute or leave the member unset",
            { SetMethod.IsPublic: true } => null,
            not null => $"Make {name} an init property, or mark it with [JsonInclude]",
            null => $"Make the field {name} a property, or mark it with [JsonIgnore] if it need not be stored",
        };
    }

    private sealed record Found(string What, string? Remedy = null, string Path = "");
}
