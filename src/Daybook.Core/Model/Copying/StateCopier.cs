using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace Daybook.Core.Model;

/// <summary>
/// Copies an object and all that it refers to, field by field. It calls no constructor or serializer, and keeps runtime types, comparers,
/// cycles and shared references. Immutable values and <see cref="StaticInstances"/> are not copied. Safe for many threads.
/// </summary>
/// <param name="state">The state type.</param>
/// <param name="mustVisit">Selects types whose objects are copied even if they are immutable; null for none.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class StateCopier(Type state, Func<Type, bool>? mustVisit = null)
{
    private readonly ConcurrentDictionary<Type, CopyPlan> _plans = new();
    private readonly ImmutableTypes _immutable = new(mustVisit);
    private CopyPlan? _root;

    /// <summary>Returns the object to use in place of a part, or null to copy that part.</summary>
    public Func<object, object?>? Replace { get; init; }

    public CopyPlan PlanOf(Type type) => type == state ? _root ??= NewPlan(type)
        : _plans.TryGetValue(type, out var known) ? known
        : _plans.GetOrAdd(type, NewPlan(type));

    /// <summary>The value itself if it is immutable. A mutable one is copied even if a static field holds it.</summary>
    public object Copy(object value)
    {
        var plan = PlanOf(value.GetType());
        if (plan.IsShared)
            return value;
        if (plan.IsFlat)
            return ShallowCopy.Of(value);
        using var pass = CopyPass.Begin(this);
        return pass.Run(value, plan);
    }

    private CopyPlan NewPlan(Type type) => new(type, _immutable, state);
}
