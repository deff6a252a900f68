using System.Collections;
using System.Runtime.CompilerServices;

namespace Daybook.Orleans.Storage;

/// <summary>
/// Compares a value with the copy that a grain storage serializer made of it, field by field. Unlike the values of a book, these may hold
/// grain references, cycles and Orleans' own types.
/// </summary>
/// <param name="isExact">Whether the copy must also behave like the value from now on. Then members that are marked as not stored count,
/// and so do the classes and comparers of collections, and which mutable objects are shared.</param>
internal sealed class CopyCheck(bool isExact)
{
    private readonly Dictionary<object, object> _matched = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<object> _mutableCopies = new(ReferenceEqualityComparer.Instance);

    /// <returns>The path of the first member that differs, such as <c>.Lines[2].Price</c>; null if none does.</returns>
    /// <exception cref="InsufficientExecutionStackException">The value is nested too deeply.</exception>
    public string? Difference(object? value, object? copy)
    {
        if (ReferenceEquals(value, copy))
            return null;
        if (value is null || copy is null)
            return "";
        var shape = ValueShape.Of(value);
        return shape.Kind switch
        {
            ValueKind.Trusted => null,
            ValueKind.Equality => value.Equals(copy) ? null : "",
            _ => InObject(value, copy, shape),
        };
    }

    private string? InObject(object value, object copy, ValueShape shape)
    {
        if (_matched.TryGetValue(value, out var earlier) && ReferenceEquals(earlier, copy))
            return null;
        if (isExact && shape.IsMutable && value is not Array { Length: 0 } && (earlier is not null || !_mutableCopies.Add(copy)))
            return " (shared with another member)";
        RuntimeHelpers.EnsureSufficientExecutionStack();
        _matched[value] = copy;
        var found = InParts(value, copy, shape);
        if (found is not null)
        {
            _matched.Remove(value);
            _mutableCopies.Remove(copy);
        }
        return found;
    }

    private string? InParts(object value, object copy, ValueShape shape)
    {
        var (kind, isSameType) = (shape.Kind, value.GetType() == copy.GetType());
        if (!isSameType && (isExact || kind == ValueKind.Fields))
            return "";
        if (kind == ValueKind.Text)
            return value.Equals(copy) || value.ToString() == copy.ToString() ? null : "";
        if (kind == ValueKind.Fields)
            return InFields(value, copy, kind);
        return copy is not IEnumerable copies ? ""
            : value is ValueType && value.Equals(copy) ? null // a default ImmutableArray cannot be enumerated
            : InItems((IEnumerable)value, copies, kind) ?? (isSameType ? InFields(value, copy, kind) : null)
                ?? (isExact ? InSettings(value, copy, shape) : null);
    }

    private string? InSettings(object value, object copy, ValueShape shape)
    {
        foreach (var setting in shape.Settings)
        {
            var (own, copied) = (setting.GetValue(value), setting.GetValue(copy));
            var isOrdinal = ReferenceEquals(own, StringComparer.Ordinal) && ReferenceEquals(copied, EqualityComparer<string>.Default);
            if (!isOrdinal && !Equals(own, copied) && Difference(own, copied) is { } path)
                return $".{setting.Name}{path}";
        }
        return null;
    }

    private string? InFields(object value, object copy, ValueKind kind)
    {
        foreach (var field in TypeLayout.FieldsOf(value.GetType()))
        {
            if ((field.IsLeftOut && !isExact) || (field.IsOfFramework && kind != ValueKind.Fields))
                continue;
            if (Difference(field.Info.GetValue(value), field.Info.GetValue(copy)) is { } path)
                return $".{field.Name}{path}";
        }
        return null;
    }

    private string? InItems(IEnumerable value, IEnumerable copy, ValueKind kind)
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
            var other = kind == ValueKind.UnorderedItems ? copies.FindIndex(i + 1, each => Difference(items[i], each) is null) : -1;
            if (other < 0)
                return $"[{i}]{path}";
            copies[other] = copies[i];
        }
        return null;
    }
}
