using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Finds out how keys of a type that the application has defined are written, and whether their text holds all of them.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class KeyInspector
{
    private const int MaxNesting = 8;
    private const BindingFlags Static = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static;
    private const BindingFlags AllInstance =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;
    private static readonly MethodInfo s_for = typeof(KeyText).GetMethod(nameof(KeyText.For))!;
    private static readonly MethodInfo s_unwrap = typeof(KeyInspector).GetMethod(nameof(Unwrap), Static)!;
    private static readonly MethodInfo s_part = typeof(KeyInspector).GetMethod(nameof(Part), Static)!;
    private static readonly MethodInfo s_checked = typeof(KeyFormats).GetMethod(nameof(KeyFormats.Checked))!;
    private static readonly MethodInfo s_unchecked = typeof(KeyFormats).GetMethod(nameof(KeyFormats.Unchecked))!;

    /// <summary>Refuses a type whose text is not proved to distinguish its values, for tags, unique values and data subjects.</summary>
    /// <exception cref="DaybookException">It is not.</exception>
    public static void Check(Type type)
    {
        if (Declared(type).Doubt is { } doubt)
            throw Unusable(type, doubt);
    }

    /// <summary>The format of the keys that a property of a type holds.</summary>
    /// <exception cref="DaybookException">The type has no text.</exception>
    public static KeyFormat Declared(Type type, int depth = 0) => (KeyFormat)Call(s_for.MakeGenericMethod(type), depth);

    /// <summary>The format of the keys that have a type when the program runs.</summary>
    /// <inheritdoc cref="Declared"/>
    public static KeyFormat Of(Type type) => type == typeof(object) ? throw Unusable(type, "it has no value") : Declared(type);

    /// <inheritdoc cref="KeyText.For"/>
    public static KeyFormat<TKey> For<TKey>(int depth)
    {
        var type = typeof(TKey);
        if (type.IsAssignableTo(typeof(IFormattable)) && IsParsable(type))
            return (KeyFormat<TKey>)Call(s_checked.MakeGenericMethod(type));
        if (type.IsInterface || type.IsAbstract || type == typeof(object))
            return KeyText.ByRuntimeType<TKey>(hasTwoSpellings: true, "keys of different types may have one text");
        if (depth < MaxNesting && PartsOf(type) is { } parts)
            return KeyText.Composite(
                [.. parts.Select(part => (KeyPart<TKey>)Call(s_part.MakeGenericMethod(type, part.FieldType), part, depth))],
                [.. parts.Select(part => (StoredMembers.PropertyOf(part)?.Name ?? part.Name, part.FieldType))],
                parts.Select(part => Declared(part.FieldType, depth + 1).Doubt).FirstOrDefault(doubt => doubt is not null));
        return (KeyFormat<TKey>)(type.IsAssignableTo(typeof(IFormattable))
            ? Call(s_unchecked.MakeGenericMethod(type))
            : Call(s_unwrap.MakeGenericMethod(type, OnlyProperty(type, depth).PropertyType), depth));
    }

    /// <summary>The fields of a tuple, or of a positional record that has nothing else, in order; null for any other type.</summary>
    public static FieldInfo[]? PartsOf(Type type)
    {
        var fields = StoredMembers.Fields(type).ToArray();
        if (type.IsValueType && type.IsAssignableTo(typeof(ITuple)) && KnownTypes.IsOfFramework(type))
            return fields.Length is > 1 and < 8 ? fields : null;
        var parts = type.GetMethods(AllInstance)
            .FirstOrDefault(method => method.Name == "Deconstruct" && method.IsDefined(typeof(CompilerGeneratedAttribute)))?.GetParameters()
            .Select(parameter => Array.Find(fields, field => StoredMembers.PropertyOf(field)?.Name == parameter.Name))
            .OfType<FieldInfo>().ToArray();
        return parts?.Length == fields.Length && parts.Length > 1 && EqualsOf(type) is null && !type.IsAssignableTo(typeof(IFormattable))
            && !EventTypes.IsNamed(type) ? parts : null;
    }

    private static KeyPart<TKey> Part<TKey, TValue>(FieldInfo field, int depth)
    {
        var (key, format) = (Expression.Parameter(typeof(TKey)), KeyText.For<TValue>(depth + 1));
        var read = Expression.Lambda<Func<TKey, TValue>>(Expression.Field(key, field), key).Compile();
        if (typeof(TValue) == typeof(int) || typeof(TValue) == typeof(long) || typeof(TValue) == typeof(Guid))
            return (whole, _, ref text) => text.AppendFormatted(read(whole)); // the same text without a string
        return (whole, _, ref text) =>
            KeyText.Append(read(whole) is { } value ? format.TextOf(value, KeyNaming.Exact) : KeyText.Of(null), ref text);
    }

    private static bool IsParsable(Type type) => !type.IsInterface && type.GetInterfaces().Any(i => i.IsGenericType
        && i.GetGenericTypeDefinition() == typeof(IParsable<>) && i.GenericTypeArguments[0] == type);

    private static KeyFormat<TKey> Unwrap<TKey, TValue>(int depth)
        where TKey : notnull
    {
        var property = OnlyProperty(typeof(TKey), depth);
        var key = Expression.Parameter(typeof(TKey));
        return KeyText.Whole(property.Name, Expression.Lambda<Func<TKey, TValue?>>(Expression.Property(key, property), key).Compile(),
            depth, DoubtAbout(typeof(TKey), property));
    }

    private static PropertyInfo OnlyProperty(Type type, int depth)
    {
        if (depth == MaxNesting || type.IsPrimitive)
            throw Unusable(type, "its text would not distinguish all values");
        return type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(p => p.GetIndexParameters().Length == 0).ToArray()
            is [{ CanRead: true } only] ? only : throw Unusable(type, "it has other state than one public property");
    }

    /// <summary>Why the only public property of a type may not stand for all of it; null when it does.</summary>
    private static string? DoubtAbout(Type type, PropertyInfo property)
    {
        if (StoredMembers.Fields(type).ToArray() is not [var only])
        {
            // Further fields may be caches or flags. Further arguments are parts of the key that its text would lose.
            const string OtherState = "it has other state than one public property";
            return type.GetConstructors(AllInstance).Any(constructor => constructor.GetParameters().Length > 1)
                ? throw Unusable(type, OtherState)
                : OtherState;
        }
        if (PlainGetter.FieldOf(property) is not { } field || !field.HasSameMetadataDefinitionAs(only))
            return $"its property '{property.Name}' computes a value, so different keys may have one text";
        return EqualsOf(type) is { } equals ? $"'{equals.DeclaringType}' overrides Equals, so equal keys may have different texts" : null;
    }

    /// <summary>The Equals that a type or a base of it was given in its source; null when the compiler or the runtime compares all
    /// fields.</summary>
    private static MethodInfo? EqualsOf(Type type) =>
        StoredMembers.Hierarchy(type).SelectMany(declaring => declaring.GetMethods(AllInstance)).FirstOrDefault(IsEquals);

    private static bool IsEquals(MethodInfo method) =>
        (method.Name == nameof(Equals) || method.Name.EndsWith("." + nameof(Equals), StringComparison.Ordinal))
        && method.GetParameters().Length == 1 && !method.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);

    private static object Call(MethodInfo method, params object[] arguments) =>
        method.Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;

    private static DaybookException Unusable(Type type, string why) => KeyText.Bad(
        $"'{type}' cannot be the key of an aggregate: {why}. Use a string, a Guid, a number, an enum, a date or time, or a tuple or " +
        "positional record of those. Or implement IFormattable and IParsable<TSelf>, with one text for equal values.");
}
