using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>
/// Decides whether a state that was read back can replace the original. It compares fields, runtime types, shared references and static
/// instances. Collections of .NET are compared by their items, order and comparer. Safe for many threads.
/// </summary>
/// <param name="state">The state type.</param>
/// <param name="isSkipped">Selects the fields that are not compared.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class StateComparison(Type state, Func<FieldInfo, bool> isSkipped)
{
    private readonly ConcurrentDictionary<Type, ComparedType> _types = new();

    /// <returns>A sentence with the first member that differs, and the remedy; null if none does.</returns>
    public string? Difference(object value, object copy) => CompareContents(value, copy) is { } found
        ? $"'{value.GetType().Name}{found.Path}' {found.What}. {found.Remedy ?? "Check its converter, constructor and setter"}."
        : null;

    /// <summary>Whether two objects have equal parts, even if one of them is a static instance.</summary>
    public bool HaveEqualContents(object value, object copy) => CompareContents(value, copy) is null;

    private Found? CompareContents(object value, object copy)
    {
        var seen = new Pairs();
        seen.Add(value, copy, isReadOnly: false);
        return CompareParts(value, copy, seen);
    }

    private Found? Compare(object? value, object? copy, bool isReadOnly, Pairs seen)
    {
        if (ReferenceEquals(value, copy))
            return null;
        if (value is null || copy is null)
            return new(copy is null ? "comes back as null" : "comes back with a value instead of null");
        RuntimeHelpers.EnsureSufficientExecutionStack();
        var type = TypeOf(value);
        if (type.Viewed is { } viewed)
            return Compare(viewed.GetValue(value), TypeOf(copy).Viewed?.GetValue(copy) ?? copy, isReadOnly: true, seen);
        if (type.Statics is { } statics && (statics.Contains(value) || statics.Contains(copy)))
            return new("is a static instance on only one side", "Store an enum or a name, or give the type a [JsonConverter]");
        if (!type.HasIdentity || value is Array { Length: 0 })
            return CompareParts(value, copy, seen);
        return seen.Add(value, copy, isReadOnly && type.IsCollection) switch
        {
            Sighting.First => CompareParts(value, copy, seen),
            Sighting.Repeated => null,
            _ => new("shares an object with another member on only one side", "Keep it in one member, and compute the other in a getter"),
        };
    }

    private Found? CompareParts(object value, object copy, Pairs seen)
    {
        if (value is Delegate one && copy is Delegate other)
            return CompareDelegates(one, other, seen);
        if (ValueComparison.AreEqualLeaves(value, copy) is { } areEqual)
            return areEqual ? null : new("comes back with another value");
        var type = TypeOf(value);
        var copied = TypeOf(copy);
        if (type != copied && !type.CanBecome(copied))
            return new($"is a '{value.GetType().Name}', but comes back as a '{copy.GetType().Name}'", type.IsCollection
                ? "Declare the member with the class of its collection"
                : "Declare the member with its exact type, or mark the base type with [JsonDerivedType]");
        if (type.IsCollection && CompareItems(value, copy, seen) is { } item)
            return item;
        foreach (var field in type.Fields)
        {
            if (Compare(field.GetValue(value), field.GetValue(copy), ComparedType.IsReadOnly(field.FieldType), seen) is { } found)
                return At(field, found);
        }
        return null;
    }

    private Found? CompareDelegates(Delegate value, Delegate copy, Pairs seen)
    {
        var calls = value.GetInvocationList();
        var copies = copy.GetInvocationList();
        return calls.Select(call => call.Method).SequenceEqual(copies.Select(call => call.Method))
            ? calls.Zip(copies, (one, other) => Compare(one.Target, other.Target, isReadOnly: false, seen)).OfType<Found>().FirstOrDefault()
            : new("comes back with another delegate");
    }

    private Found? CompareItems(object value, object copy, Pairs seen)
    {
        var type = TypeOf(value);
        var copied = TypeOf(copy);
        if (Compare(type.ComparerOf(value), copied.ComparerOf(copy), isReadOnly: true, seen) is not null)
            return new("comes back with another comparer", "Use the default comparer and normalize the keys");
        if (type.Hashed?.FindsItsKeys(value) == false)
            return new("has a key that was changed after it was added", "Use immutable keys");
        List<object?> items = [.. type.ItemsOf(value)], copies = [.. copied.ItemsOf(copy)];
        if (items.Count != copies.Count)
            return new($"comes back with {copies.Count} items instead of {items.Count}");
        if (type.HasNoOrder)
            copies = InOrderOf(items, copies);
        for (var i = 0; i < items.Count; i++)
        {
            if (Compare(items[i], copies[i], isReadOnly: false, seen) is { } found)
                return found with { Path = $"[{i}]{found.Path}" };
        }
        return null;
    }

    /// <summary>Pairs the items of two hash tables by their keys. An item without a partner keeps its place.</summary>
    private static List<object?> InOrderOf(List<object?> items, List<object?> copies)
    {
        var byKey = copies.ToLookup(KeyOf);
        return [.. items.Select((item, i) => byKey[KeyOf(item)].FirstOrDefault(copies[i]))];

        static object? KeyOf(object? item) => item is DictionaryEntry entry ? entry.Key : item;
    }

    private static Found At(FieldInfo field, Found found)
    {
        var isOwn = !KnownTypes.IsOfFramework(field.DeclaringType!);
        var remedy = isOwn && StoredMembers.IsLeftOutOnPurpose(field)
            ? "It has [JsonIgnore], so remove that attribute, or leave the member as the constructor makes it"
            : found.Remedy;
        return new(found.What, remedy, isOwn ? $".{StoredMembers.NameOf(field)}{found.Path}" : found.Path);
    }

    private ComparedType TypeOf(object value) =>
        _types.GetOrAdd(value.GetType(), static (type, given) => new(type, given.state, given.isSkipped), (state, isSkipped));

    private enum Sighting
    {
        First,
        Repeated,
        Conflicting,
    }

    private sealed record Found(string What, string? Remedy = null, string Path = "");

    /// <summary>Each object must have the same partner wherever it occurs.</summary>
    private sealed class Pairs
    {
        private readonly Dictionary<object, (object Copy, bool IsReadOnly)> _partners = new(ReferenceEqualityComparer.Instance);
        private readonly HashSet<object> _taken = new(ReferenceEqualityComparer.Instance);

        /// <remarks>A collection that no member can change may become two.</remarks>
        public Sighting Add(object value, object copy, bool isReadOnly)
        {
            if (_partners.TryAdd(value, (copy, isReadOnly)))
                return _taken.Add(copy) || isReadOnly ? Sighting.First : Sighting.Conflicting;
            var partner = _partners[value];
            return partner.Copy == copy ? Sighting.Repeated
                : partner.IsReadOnly && isReadOnly ? Sighting.First
                : Sighting.Conflicting;
        }
    }
}
