using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace Daybook.Core.Model;

/// <summary>Finds out by reflection how values of a type are hashed.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class ContentInspector
{
    /// <summary>The hash of a type for values that the program has as objects.</summary>
    public static Func<object, int, ulong> Boxed(Type type) =>
        (Func<object, int, ulong>)Make(typeof(ContentInspector), nameof(BoxedOf), [type]);

    /// <summary>The hash of a type.</summary>
    public static Func<T, int, ulong> Build<T>()
    {
        var type = typeof(T);
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return (Func<T, int, ulong>)Make(typeof(ContentHash), nameof(ContentHash.OfNullable), [inner]);
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>))
            return (Func<T, int, ulong>)Make(typeof(ContentHash), nameof(ContentHash.OfPair), type.GenericTypeArguments);
        if (type.IsAssignableTo(typeof(JsonNode)))
            return FormHash.Of<T>();
        if (type.IsArray && type.GetArrayRank() > 1)
            return static (value, depth) => ContentHash.OfGrid((Array?)(object?)value, depth);
        if (ElementOf(type) is { } element)
            return OfElements<T>(element, isLazy: false);
        if (type == typeof(object) || type.IsInterface || type.IsAbstract)
            return static (value, depth) => ContentHash.OfAny(value, depth + 1);
        if (LazyElementOf<T>() is { } lazy)
            return OfElements<T>(lazy, isLazy: true);
        return IsOfRuntime(type) || type.IsAssignableTo(typeof(Delegate)) || HidesContent<T>() ? FormHash.Of<T>()
            : ContentHash.OfMembers(ContentMembers.Of<T>());
    }

    private static Func<object, int, ulong> BoxedOf<T>()
    {
        var isSequence = LazyElementOf<T>() is not null || (ElementOf(typeof(T)) is not null && HoldsOnlyElements<T>());
        return ContentHash.Boxed<T>(isSequence ? ContentHash.Sequence : typeof(T).Name);
    }

    private static object Make(Type declaring, string method, Type[] types, params object[] arguments) =>
        declaring.GetMethod(method, BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(types)
            .Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;

    /// <summary>Sequences in their order; sets and dictionaries in none.</summary>
    private static Func<T, int, ulong> OfElements<T>(Type element, bool isLazy)
    {
        var isOrdered = InterfaceOf(
            typeof(T), typeof(IReadOnlySet<>), typeof(ISet<>), typeof(IReadOnlyDictionary<,>), typeof(IDictionary<,>)) is null;
        return (Func<T, int, ulong>)Make(typeof(ContentHash), nameof(ContentHash.OfElements), [typeof(T), element], isOrdered, isLazy);
    }

    private static bool IsOfRuntime(Type type) =>
        type.Namespace?.StartsWith("System", StringComparison.Ordinal) == true && !type.IsAssignableTo(typeof(ITuple));

    /// <summary>Whether what a type holds is in fields that no member shows.</summary>
    private static bool HidesContent<T>() =>
        ContentMembers.Of<T>().Length == 0 && typeof(T).GetFields(BindingFlags.NonPublic | BindingFlags.Instance).Length > 0;

    /// <summary>What a sequence gives that is nothing but a sequence; null for anything else.</summary>
    private static Type? LazyElementOf<T>() =>
        ElementOf(typeof(T)) is null && typeof(T) is { IsInterface: false, IsAbstract: false } type && type != typeof(string)
        && !type.IsAssignableTo(typeof(JsonNode)) && HoldsOnlyElements<T>()
            ? InterfaceOf(type, typeof(IEnumerable<>))?.GenericTypeArguments[0]
            : null;

    /// <summary>Whether a sequence has no content beside its elements.</summary>
    private static bool HoldsOnlyElements<T>() => typeof(T).IsArray || IsOfRuntime(typeof(T)) || ContentMembers.Of<T>().Length == 0;

    /// <summary>What a collection that is all there holds; null for anything else, lazy sequences included.</summary>
    private static Type? ElementOf(Type type) =>
        type.IsAssignableTo(typeof(ICollection)) || InterfaceOf(type, typeof(IReadOnlyCollection<>), typeof(ICollection<>)) is not null
            ? InterfaceOf(type, typeof(IEnumerable<>))?.GenericTypeArguments[0]
            : null;

    private static Type? InterfaceOf(Type type, params Type[] definitions) =>
        type.GetInterfaces().Append(type).FirstOrDefault(i => i.IsGenericType && definitions.Contains(i.GetGenericTypeDefinition()));
}
