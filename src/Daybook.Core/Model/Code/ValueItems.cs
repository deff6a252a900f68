using System.Collections;
using System.Collections.Specialized;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>Takes the collections and containers of .NET apart, in an order that is the same in every process.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class ValueItems
{
    public static bool IsSet(object value) => Interface(value.GetType(), typeof(ISet<>)) is not null;

    /// <summary>The declared type of the items, or of a dictionary's values.</summary>
    public static Type ItemTypeOf(Type type) =>
        (Interface(type, typeof(IReadOnlyDictionary<,>)) ?? Interface(type, typeof(IEnumerable<>)))?.GenericTypeArguments[^1]
        ?? typeof(object);

    /// <summary>The items of a collection. The name is that of the key: empty in a list, and null for a key that has no text.</summary>
    /// <param name="value">The collection.</param>
    /// <param name="most">The number of items after which to stop.</param>
    /// <returns>Null for anything else. A query is not run.</returns>
    public static (string? Name, object? Key, object? Item)[]? Of(object value, int most) => value switch
    {
        _ when value.GetType().Name == "ImmutableArray`1" && value.Equals(Activator.CreateInstance(value.GetType())) => [],
        IDictionary map => Sorted(map.Keys, most, key => map[key]),
        NameValueCollection named => Sorted(named.AllKeys, most, key => named.GetValues((string)key)),
        NameObjectCollectionBase => null, // it enumerates only its keys
        IEnumerable set when value is not IList && IsSet(value) => Sorted(set, most, item => item),
        IEnumerable items when IsCollection(value) =>
            [.. items.Cast<object?>().Take(most).Select(item => ((string?)"", (object?)null, item))],
        _ => null,
    };

    /// <summary>A hash of an array of numbers, which takes no memory for each item; null for any other array.</summary>
    public static string? HashOf(Array array) => array.Rank == 1 && array.GetType().GetElementType()!.IsPrimitive
        ? Convert.ToHexString(SHA256.HashData(
            MemoryMarshal.CreateReadOnlySpan(ref MemoryMarshal.GetArrayDataReference(array), Buffer.ByteLength(array))))
        : null;

    /// <summary>What decides how a collection behaves besides its items: a comparer, the lengths of a grid, or the key of a group.
    /// </summary>
    public static IEnumerable<(string Name, object? Value)> TraitsOf(object value)
    {
        if (value is Array { Rank: > 1 } grid)
            return Enumerable.Range(0, grid.Rank).Select(dimension => ("Length", (object?)grid.GetLength(dimension)));
        if (Interface(value.GetType(), typeof(IGrouping<,>)) is { } group)
            return [("Key", group.GetProperty("Key")!.GetValue(value))];
        return from property in value.GetType().GetProperties()
               where property.Name is "Comparer" or "KeyComparer"
               let comparer = property.GetValue(value)
               where comparer is not null && !ComparerSearch.IsDefault(comparer, property.PropertyType)
               select (property.Name, comparer);
    }

    /// <summary>The content of a value that is nothing but its parts, such as a tuple; null for any other value.</summary>
    public static (string Name, object? Value)[]? PartsOf(object value)
    {
        var type = value.GetType();
        if (value is JsonSerializerOptions options)
            return SettingsOf(options);
        if (type.GetInterface("Microsoft.Extensions.Options.IOptions`1") is { } wrapper)
            return [("Value", wrapper.GetProperty("Value")!.GetValue(value))];
        if (value is IEnumerable || ValueText.HoldsNoData(value))
            return null;
        var fields = StoredMembers.Fields(type).OrderBy(field => field.Name, StringComparer.Ordinal).ToArray();
        var isData = type.IsValueType || fields.Length == 0
            || type.Namespace is "System" or "System.Buffers" or "System.Collections.Generic" or "System.Runtime.CompilerServices";
        return isData && !fields.Any(IsAddress) ? [.. fields.Select(field => (field.Name, field.GetValue(value)))] : null;
    }

    private static (string Name, object? Value)[] SettingsOf(JsonSerializerOptions options) =>
    [
        .. typeof(JsonSerializerOptions).GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.CanWrite && property.PropertyType.IsValueType)
            .OrderBy(property => property.Name, StringComparer.Ordinal).Select(property => (property.Name, property.GetValue(options))),
        ("Names", options.PropertyNamingPolicy?.GetType()),
        .. options.Converters.Select(converter => ("Converter", (object?)converter.GetType())),
    ];

    private static bool IsAddress(FieldInfo field) => field.FieldType.IsPointer || field.FieldType.IsFunctionPointer
        || field.FieldType == typeof(nint) || field.FieldType.IsAssignableTo(typeof(SafeHandle));

    private static bool IsCollection(object value) => value is ICollection
        || (Interface(value.GetType(), typeof(IReadOnlyCollection<>)) ?? Interface(value.GetType(), typeof(ICollection<>))
            ?? Interface(value.GetType(), typeof(ILookup<,>))) is not null;

    private static Type? Interface(Type type, Type definition) =>
        Array.Find(type.GetInterfaces(), each => each.IsGenericType && each.GetGenericTypeDefinition() == definition);

    /// <summary>The order of a hash table may differ between processes, so keys without a text are sorted by their fields.</summary>
    private static (string? Name, object? Key, object? Item)[] Sorted(IEnumerable keys, int most, Func<object, object?> itemOf) =>
    [
        .. keys.Cast<object?>().Take(most).Select(key => (Name: ValueText.Of(key), Key: key, Item: key is null ? null : itemOf(key)))
            .OrderBy(entry => entry.Name ?? OrderOf(entry.Key, depth: 4), StringComparer.Ordinal),
    ];

    private static string OrderOf(object? key, int depth) => key is null || depth == 0 ? ""
        : ValueText.Of(key) ?? ValueText.OfKnown(key)
            ?? $"{key.GetType().Name}({string.Join(',', StoredMembers.Fields(key.GetType()).Select(
                field => OrderOf(field.GetValue(key), depth - 1)))})";
}
