using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// The members in which a state can queue events for its handler to return: collections that are not stored, or whose items are declared
/// as <see cref="object"/>. What the fold has put there is history, and must not be recorded again.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Generated models keep all members of their states.")]
internal sealed class QueuedEvents(FieldInfo[][] paths)
{
    /// <summary>A queue can be in a helper object of the state.</summary>
    private const int MostDepth = 3;

    /// <summary>Whether one of the queues is part of the stored state.</summary>
    public bool AreStored { get; } = Array.Exists(paths, path => !Array.Exists(path, IsIgnored));

    /// <returns>Null if the state has no such member.</returns>
    public static QueuedEvents? Of(Type state) => PathsOf(state, isIgnored: false, depth: 1).ToArray() is [_, ..] paths ? new(paths) : null;

    /// <summary>Whether a class has a collection that is not stored and can hold events.</summary>
    public static bool HasIgnoredQueue(Type type) => PrivateMembers.FieldsOf(type).Any(field => IsIgnored(field) && HoldsEvents(field));

    /// <summary>Whether a field is a collection of events, of a base type of them, or of objects.</summary>
    public static bool HoldsEvents(FieldInfo field) => ItemOf(field.FieldType) is { } item
        && (item == typeof(object) || (TypeReflection.IsSupported && FoldForms.IsFolded(item)));

    /// <summary>Removes the queued events from a decision, each as often as it was queued.</summary>
    public static Decision Without(Decision decision, List<object> queued)
    {
        if (queued.Count == 0 || decision.Count == 0)
            return decision;
        var counts = queued.CountBy(each => each, ReferenceEqualityComparer.Instance)
            .ToDictionary(each => each.Key!, each => each.Value, (IEqualityComparer<object>)ReferenceEqualityComparer.Instance);
        List<Emission> emissions = [];
        decision.CopyTo(emissions);
        var rest = Decision.Nothing;
        var followsRemoved = false;
        foreach (var emission in emissions)
        {
            var isQueued = counts.GetValueOrDefault(emission.Event) > 0;
            if (isQueued)
                counts[emission.Event]--;
            else
                rest = rest.Plus(followsRemoved ? emission with { IsChained = false } : emission);
            followsRemoved = isQueued;
        }
        return decision.Result is { } result ? rest.Return(result).Whole! : rest;
    }

    /// <summary>Adds the events that a state holds in its queues, also inside envelopes.</summary>
    public void Collect(object state, List<object> queued)
    {
        foreach (var path in paths)
        {
            var queue = path.Aggregate((object?)state, static (owner, field) => owner is null ? null : field.GetValue(owner));
            foreach (var item in (queue as IEnumerable)?.OfType<object>() ?? [])
            {
                queued.Add(item);
                if (!EventTypes.IsNamed(item.GetType()))
                    queued.AddRange(PrivateMembers.FieldsOf(item.GetType()).Select(field => field.GetValue(item)).OfType<object>());
            }
        }
    }

    private static IEnumerable<FieldInfo[]> PathsOf(Type owner, bool isIgnored, int depth)
    {
        foreach (var field in PrivateMembers.FieldsOf(owner))
        {
            var isLeftOut = isIgnored || IsIgnored(field);
            if (ItemOf(field.FieldType) is { } item)
            {
                if (item == typeof(object) || (isLeftOut && !KnownTypes.IsOfFramework(item) && !item.IsEnum))
                    yield return [field];
                continue;
            }
            foreach (var rest in depth < MostDepth ? PathsOf(field.FieldType, isLeftOut, depth + 1) : [])
                yield return [field, .. rest];
        }
    }

    private static Type? ItemOf(Type collection) => collection.IsSZArray ? collection.GetElementType()
        : collection is { IsValueType: false, GenericTypeArguments: [var item] } && collection.IsAssignableTo(typeof(IEnumerable)) ? item
        : null;

    private static bool IsIgnored(FieldInfo field) =>
        field.IsDefined(typeof(JsonIgnoreAttribute)) || PrivateMembers.PropertyOf(field)?.IsDefined(typeof(JsonIgnoreAttribute)) == true;
}
