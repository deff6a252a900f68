using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>How the objects of one runtime type are copied.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class CopyPlan
{
    public CopyPlan(Type type, ImmutableTypes immutable, Type state)
    {
        IsShared = immutable.IsShared(type);
        if (IsShared || type.IsAssignableTo(typeof(Delegate)))
            return;
        if (type.GetElementType() is { } element)
        {
            Elements = immutable.NeedsNoCopy(element) ? null : element;
            return;
        }
        Fields = [.. StoredMembers.Fields(type).Where(field => !immutable.NeedsNoCopy(field.FieldType))];
        Statics = StaticInstances.Of(type, state);
        Hashed = HashedCollection.Of(type) is { } hashed && !immutable.NeedsNoCopy(hashed.Key) ? hashed : null;
    }

    /// <summary>Whether a copy of a state refers to the same object as the original.</summary>
    public bool IsShared { get; }

    /// <summary>The fields that may refer to mutable objects.</summary>
    public FieldInfo[] Fields { get; } = [];

    /// <summary>The element type of an array that may refer to mutable objects; otherwise null.</summary>
    public Type? Elements { get; }

    /// <summary>Null if no static field can hold such an object.</summary>
    public StaticInstances? Statics { get; }

    /// <summary>Set for a hash table whose keys may be copied.</summary>
    public HashedCollection? Hashed { get; }

    /// <summary>Whether a shallow copy is complete.</summary>
    public bool IsFlat => Fields.Length == 0 && Elements is null;
}
