using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Finds the comparers of the sets and dictionaries in a state. Safe for many threads.</summary>
internal sealed class ComparerSearch
{
    private const int MaxDepth = 64; // as JSON's

    private readonly ConcurrentDictionary<Type, Parts> _parts = new();

    /// <summary>The type of a comparer that a state has and its copy lacks; null when there is none.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    public Type? Lost(object state, object copy)
    {
        var found = new Findings();
        Collect(state, found, 0);
        if (found.Comparers.Count == 0)
            return null;
        var kept = new Findings();
        Collect(copy, kept, 0);
        return found.Comparers.Find(comparer => !kept.Comparers.Remove(comparer));
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private void Collect(object? value, Findings found, int depth)
    {
        if (value is null or string || depth > MaxDepth || !found.TryVisit(value))
            return;
        var parts = _parts.GetOrAdd(value.GetType(), PartsOf);
        if (parts.Comparer?.GetValue(value) is { } comparer && !IsDefault(comparer, parts.Comparer.PropertyType))
            found.Comparers.Add(comparer.GetType());
        foreach (var field in parts.Fields)
            Collect(field.GetValue(value), found, depth + 1);
        foreach (var element in parts.HasElements ? (IEnumerable)value : Array.Empty<object>())
            Collect(element, found, depth + 1);
    }

    /// <summary>The default comparers are the generic ones of the framework, except those made from delegates.</summary>
    public static bool IsDefault(object comparer, Type declared) =>
        (comparer.GetType() is { IsGenericType: true, Namespace: "System.Collections.Generic" } type
            && !type.Name.StartsWith("Comparison", StringComparison.Ordinal) && !type.Name.StartsWith("Delegate", StringComparison.Ordinal))
        || (ReferenceEquals(comparer, StringComparer.Ordinal) && declared == typeof(IEqualityComparer<string>));

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static Parts PartsOf(Type type)
    {
        if (!type.IsAssignableTo(typeof(IEnumerable)))
        {
            var isPair = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);
            return new(null, KnownTypes.IsOfFramework(type) && !isPair ? []
                : [.. StoredMembers.Fields(type).Where(f => !IsLeaf(f.FieldType) && !StoredMembers.IsLeftOutOnPurpose(f))], false);
        }
        var elements = type.GetInterfaces().Where(i => i.IsGenericType && i.GetGenericTypeDefinition() == typeof(IEnumerable<>));
        return new(type.GetProperties().FirstOrDefault(property => property.Name is "KeyComparer" or "Comparer"), [],
            elements.Any(sequence => !IsLeaf(sequence.GenericTypeArguments[0])));
    }

    private static bool IsLeaf(Type type) => KnownTypes.IsIdentity(type) || type == typeof(DateTime)
        || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>) && type.GenericTypeArguments.All(IsLeaf));

    private sealed class Findings
    {
        private readonly WalkBudget _paths = new();
        private HashSet<object>? _seen;

        public List<Type> Comparers { get; } = [];

        /// <summary>A shared object counts once for each path to it. Cycles have too many paths, so beyond the budget it counts once.
        /// </summary>
        public bool TryVisit(object value) =>
            value is ValueType || _paths.TrySpend() || (_seen ??= new(ReferenceEqualityComparer.Instance)).Add(value);
    }

    /// <summary>Where a value of one type may hold comparers.</summary>
    private sealed record Parts(PropertyInfo? Comparer, FieldInfo[] Fields, bool HasElements);
}
