using System.Diagnostics.CodeAnalysis;

namespace Daybook.Core.Model;

/// <summary>Replaces the parts of a deserialized state with the <see cref="StaticInstances"/> that they equal.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class StaticRestorer
{
    private readonly Dictionary<Type, StaticInstances> _statics;
    private readonly StateComparison _comparison;
    private readonly ImmutableTypes _immutable = new();
    private readonly StateCopier _all;
    private readonly StateCopier _certain;

    private StaticRestorer(Type state, Dictionary<Type, StaticInstances> statics)
    {
        _statics = statics;
        _comparison = new(state, StoredMembers.IsLeftOutOnPurpose);
        _all = new(state, statics.ContainsKey) { Replace = Find };
        _certain = new(state, statics.ContainsKey) { Replace = part => _immutable.IsShared(part.GetType()) ? Find(part) : null };
    }

    /// <returns>Null if no part of the state can be a static instance that is compared by reference.</returns>
    public static StaticRestorer? Of(Type state, IEnumerable<Type> parts)
    {
        Dictionary<Type, StaticInstances> statics = [];
        var candidates = new ImmutableTypes().IsShared(state) ? parts.Append(state) : parts;
        foreach (var part in candidates.Where(DeclaredParts.ComparesByReference))
        {
            if (StaticInstances.Of(part, state) is { } found)
                statics[part] = found;
        }
        return statics.Count > 0 ? new(state, statics) : null;
    }

    /// <param name="read">The deserialized state.</param>
    /// <param name="isVerified">Whether the writer has checked this result. Otherwise a mutable part may only happen to equal a static
    /// instance, which the next event would then change.</param>
    public object Restore(object read, bool isVerified) =>
        (_immutable.IsShared(read.GetType()) ? Find(read) : null) ?? (isVerified ? _all : _certain).Copy(read);

    private object? Find(object part) =>
        _statics.GetValueOrDefault(part.GetType())?.All.FirstOrDefault(instance => _comparison.HaveEqualContents(instance, part));
}
