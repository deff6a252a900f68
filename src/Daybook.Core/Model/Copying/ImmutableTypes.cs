using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Numerics;
using System.Reflection;
using System.Runtime.ConstrainedExecution;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Daybook.Core.Model;

/// <summary>Proves that the copies of a state can share the values of a type. Safe for many threads.</summary>
/// <param name="isExcluded">Selects types that never count as immutable; null for none.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class ImmutableTypes(Func<Type, bool>? isExcluded = null)
{
    /// <summary>Values whose fields are mutable only as caches, and objects that belong to the program and not to a state.</summary>
    private static readonly Type[] s_opaque =
    [
        typeof(string), typeof(Uri), typeof(BigInteger), typeof(JsonElement), typeof(Regex), typeof(Encoding), typeof(TimeZoneInfo),
        typeof(IPAddress), typeof(ICustomAttributeProvider), typeof(CriticalFinalizerObject), typeof(TimeProvider),
        typeof(JsonSerializerOptions),
    ];

    private readonly ConcurrentDictionary<Type, bool> _shared = new();

    /// <summary>Whether objects of exactly this type can be shared.</summary>
    public bool IsShared(Type type) => _shared.TryGetValue(type, out var known) ? known : _shared[type] = IsShared(type, new());

    /// <summary>Whether assigning a variable of this type is a complete copy, whatever it holds.</summary>
    public bool NeedsNoCopy(Type declared) => NeedsNoCopy(declared, new());

    private bool IsShared(Type type, VisitedMembers outer)
    {
        if (IsOpaque(type))
            return true;
        if (type.IsArray || type.IsAssignableTo(typeof(Delegate)) || isExcluded?.Invoke(type) == true)
            return false;
        if (IsImmutableCollection(type))
            return Array.TrueForAll(type.GenericTypeArguments, part => NeedsNoCopy(part, outer));
        return outer.Prove(type, () => StoredMembers.Fields(type).All(field => field.IsInitOnly && NeedsNoCopy(field.FieldType, outer)));
    }

    private bool NeedsNoCopy(Type declared, VisitedMembers outer)
    {
        if (IsOpaque(declared) && !declared.IsInterface)
            return true;
        if (IsImmutableCollection(declared) || !declared.IsValueType)
            return (declared.IsSealed || IsImmutableCollection(declared)) && IsShared(declared, outer);
        return isExcluded?.Invoke(declared) != true
            && outer.Prove(declared, () => StoredMembers.Fields(declared).All(field => NeedsNoCopy(field.FieldType, outer)));
    }

    private static bool IsImmutableCollection(Type type) =>
        type is { Namespace: "System.Collections.Immutable" or "System.Collections.Frozen", IsInterface: false, IsNested: false }
        && !type.IsArray && type.IsAssignableTo(typeof(IEnumerable));

    private static bool IsOpaque(Type type) => type.IsPrimitive || type.IsEnum || type.IsPointer || type.IsFunctionPointer
        || Array.Exists(s_opaque, type.IsAssignableTo) || (type is { IsClass: true, IsArray: false } && IsService(type));

    /// <summary>Comparers, cultures, loggers and resources of .NET. A copy of one would be useless or harmful.</summary>
    private static bool IsService(Type type)
    {
        if (type.Namespace?.StartsWith("Microsoft.Extensions.", StringComparison.Ordinal) == true)
            return true;
        if (!KnownTypes.IsOfFramework(type) || type.IsAssignableTo(typeof(IEnumerator)) || typeof(MemoryStream).IsAssignableTo(type))
            return false;
        return type.GetInterfaces().Any(face => face.Name
            is nameof(IDisposable) or nameof(IFormatProvider) or nameof(IComparer) or "IComparer`1" or "IEqualityComparer`1");
    }
}
