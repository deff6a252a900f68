using System.Collections;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Daybook.Orleans.Storage;

/// <summary>
/// Compares a value with the copy that a grain storage serializer made of it, field by field. Unlike the values of a book, these may hold
/// grain references, cycles and Orleans' own types.
/// </summary>
/// <param name="allowsLeftOut">Whether a member that is marked as not stored may differ.</param>
internal sealed class CopyCheck(bool allowsLeftOut)
{
    private static readonly ConcurrentDictionary<Type, Kind> s_kinds = new();

    private readonly Dictionary<object, object> _matched = new(ReferenceEqualityComparer.Instance);

    private enum Kind
    {
        Fields,
        Items,
        UnorderedItems,
        Equality,
        Text,
        Trusted,
    }

    /// <returns>The path of the first member that differs, such as <c>.Lines[2].Price</c>; null if none does.</returns>
    /// <exception cref="InsufficientExecutionStackException">The value is nested too deeply.</exception>
    public string? Difference(object? value, object? copy)
    {
        if (ReferenceEquals(value, copy))
            return null;
        if (value is null || copy is null)
            return "";
        return s_kinds.GetOrAdd(value.GetType(), KindOf) switch
        {
            Kind.Trusted => null,
            Kind.Equality => value.Equals(copy) ? null : "",
            Kind.Text => value.Equals(copy) || value.ToString() == copy.ToString() ? null : "",
            var kind => InParts(value, copy, kind),
        };
    }

    private string? InParts(object value, object copy, Kind kind)
    {
        if (_matched.TryGetValue(value, out var earlier) && ReferenceEquals(earlier, copy))
            return null;
        RuntimeHelpers.EnsureSufficientExecutionStack();
        _matched[value] = copy;
        var isSameType = value.GetType() == copy.GetType();
        var found = kind == Kind.Fields ? (isSameType ? InFields(value, copy, kind) : "")
            : copy is not IEnumerable copies ? ""
            : value is ValueType && value.Equals(copy) ? null // a default ImmutableArray cannot be enumerated
            : InItems((IEnumerable)value, copies, kind) ?? (isSameType ? InFields(value, copy, kind) : null);
        if (found is not null)
            _matched.Remove(value);
        return found;
    }

    private string? InFields(object value, object copy, Kind kind)
    {
        foreach (var field in TypeLayout.FieldsOf(value.GetType()))
        {
            if ((field.IsLeftOut && allowsLeftOut) || (field.IsOfFramework && kind != Kind.Fields))
                continue;
            if (Difference(field.Info.GetValue(value), field.Info.GetValue(copy)) is { } path)
                return $".{field.Name}{path}";
        }
        return null;
    }

    private string? InItems(IEnumerable value, IEnumerable copy, Kind kind)
    {
        if ((value, copy) is (byte[] bytes, byte[] copiedBytes))
            return bytes.AsSpan().SequenceEqual(copiedBytes) ? null : "";
        if ((value, copy) is (IDictionary map, IDictionary copied) && map.Count == copied.Count
            && map.Keys.Cast<object>().All(copied.Contains))
            return map.Keys.Cast<object>().Select(key => Difference(map[key], copied[key]) is { } path ? $"[…]{path}" : null)
                .FirstOrDefault(path => path is not null);
        List<object?> items = [.. value.Cast<object?>()], copies = [.. copy.Cast<object?>()];
        if (items.Count != copies.Count)
            return "";
        for (var i = 0; i < items.Count; i++)
        {
            if (Difference(items[i], copies[i]) is not { } path)
                continue;
            var other = kind == Kind.UnorderedItems ? copies.FindIndex(i + 1, each => Difference(items[i], each) is null) : -1;
            if (other < 0)
                return $"[{i}]{path}";
            copies[other] = copies[i];
        }
        return null;
    }

    private static Kind KindOf(Type type)
    {
        if (type.IsPrimitive || type.IsEnum || type == typeof(string) || type == typeof(DateTime) || type == typeof(DateTimeOffset))
            return Kind.Equality;
        if (type.IsAssignableTo(typeof(IAddressable)) || type == typeof(Lock) || IsKeptByOrleans(type))
            return Kind.Trusted;
        if (type.IsAssignableTo(typeof(IEnumerable)))
            return Array.Exists(type.GetInterfaces(), face => face.Name is "ISet`1" or "IDictionary`2" or "IProducerConsumerCollection`1")
                ? Kind.UnorderedItems : Kind.Items;
        return TypeLayout.IsOfFramework(type) && !type.IsGenericType
            && type.GetMethod(nameof(ToString), Type.EmptyTypes)!.DeclaringType != typeof(object) ? Kind.Text : Kind.Fields;
    }

    /// <summary>Orleans' own types have caches and converters. The records of transactions hold states of the application.</summary>
    private static bool IsKeptByOrleans(Type type) => type.Assembly.GetName().Name is { } assembly
        && assembly.StartsWith("Orleans.", StringComparison.Ordinal) && !(type.IsGenericType && assembly == "Orleans.Transactions");
}
