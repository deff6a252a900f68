using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// Finds what a <see cref="SerializedStateForm"/> loses of a state, although all its values are written: two references to one mutable
/// object, and the type of a value that is declared as <see cref="object"/>. Safe for many threads.
/// </summary>
/// <param name="losesTypes">Whether the serializer loses such a type.</param>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Generated models keep all members of their states.")]
internal sealed class CopyCheck(bool losesTypes)
{
    private const BindingFlags Instance = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;

    /// <summary>JSON rejects anything deeper.</summary>
    private const int MostDepth = 128;

    private readonly ConcurrentDictionary<Type, Layout> _layouts = new();

    /// <exception cref="DaybookException">A copy would behave differently; the message names the members.</exception>
    public void Run(object state)
    {
        if (LayoutOf(state.GetType()) is { Members: [], Items: null })
            return;
        if (Visit(state, state.GetType(), "this", new(ReferenceEqualityComparer.Instance), 0) is { } why)
            throw new DaybookException(ErrorCode.HandlerFailed, $"A state of type '{state.GetType()}' cannot be copied: {why}");
    }

    /// <remarks>Only the value of an ignored member counts, not what is in it. Its <c>declared</c> type is null.</remarks>
    private string? Visit(object? value, Type? declared, string name, Dictionary<object, string> seen, int depth)
    {
        if (value is null or Array { Length: 0 } || depth > MostDepth)
            return null;
        if (losesTypes && declared == typeof(object) && value is not JsonElement)
            return $"'{name}' holds a {value.GetType().Name} as an object. If it is a queue of pending events, mark it with " +
                "[JsonIgnore]. Otherwise declare its type.";
        var layout = LayoutOf(value.GetType());
        if (layout.IsMutable && !seen.TryAdd(value, name))
            return $"'{seen[value]}' and '{name}' refer to the same mutable object, which would become two. Keep it in one place, and " +
                "compute the other in a getter. Or make it immutable.";
        if (declared is null && !layout.IsView)
            return null;
        foreach (var (field, own, type) in layout.Members)
        {
            if (Visit(field.GetValue(value), type, own ?? name, seen, depth + 1) is { } why)
                return why;
        }
        foreach (var item in layout.Items is null ? Array.Empty<object>() : (IEnumerable)value)
        {
            if (Visit(item, layout.Items, name, seen, depth + 1) is { } why)
                return why;
        }
        return null;
    }

    private Layout LayoutOf(Type type) => _layouts.GetOrAdd(type, static type =>
    {
        var isOwn = !type.IsArray && !KnownTypes.IsOfFramework(type);
        var isCollection = type.IsClass && type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable));
        if (!isOwn && isCollection && type.Name is "ReadOnlyCollection`1" or "ReadOnlyDictionary`2" or "ReadOnlySet`1" or "KeyCollection"
            or "ValueCollection")
            return new(false, [.. type.GetFields(Instance).Take(1).Select(MemberOf)], null, IsView: true);
        if (isCollection && (!isOwn || !PrivateMembers.FieldsOf(type).Any()))
            return new(type.Namespace is not ("System.Collections.Immutable" or "System.Collections.Frozen"), [], ItemsOf(type));
        var fields = FieldsOf(type);
        return new(type.IsClass && !Array.TrueForAll(fields, field => field.IsInitOnly),
            [.. fields.Where(field => !IsImmutable(field.FieldType, new())).Select(MemberOf)], null);
    });

    /// <summary>The declared type of a collection's items; null if they need no check.</summary>
    private static Type? ItemsOf(Type type) => (type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments) switch
    {
        [_, ..] parts when Array.TrueForAll(parts, part => IsImmutable(part, new())) => null,
        [var item] => item,
        _ => type,
    };

    /// <summary>Of the framework's types, only pairs, tuples and the like are searched.</summary>
    private static FieldInfo[] FieldsOf(Type type) =>
        type is { IsValueType: true, IsGenericType: true } ? type.GetFields(Instance) : [.. PrivateMembers.FieldsOf(type)];

    private static bool IsImmutable(Type type, VisitedMembers outer) => type == typeof(string)
        || outer.Prove(type, () => type is { Name: "ImmutableArray`1", GenericTypeArguments: [var item] } ? IsImmutable(item, outer)
            : type.IsSealed && !type.IsAssignableTo(typeof(IEnumerable))
                && Array.TrueForAll(FieldsOf(type), each => (type.IsValueType || each.IsInitOnly) && IsImmutable(each.FieldType, outer)));

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Generated models keep all members of their states.")]
    private static (FieldInfo, string?, Type?) MemberOf(FieldInfo field)
    {
        var name = field.Name.TrimStart('<').Split('>')[0];
        var isIgnored = field.DeclaringType!.GetProperties(Instance).Where(property => property.Name == name).Append<MemberInfo>(field)
            .Any(member => member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always });
        return (field, KnownTypes.IsOfFramework(field.DeclaringType) ? null : name, isIgnored ? null : field.FieldType);
    }

    private sealed record Layout(bool IsMutable, (FieldInfo Field, string? Name, Type? Type)[] Members, Type? Items, bool IsView = false);
}
