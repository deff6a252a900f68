using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>
/// The objects of a class that static fields hold, such as the members of a smart enum. Programs compare them by reference, so a state
/// must keep referring to the same ones. Safe for many threads.
/// </summary>
/// <remarks>It covers the static fields and collections of the class and its bases, and the read-only static fields of other classes in
/// its assembly or in that of the state.</remarks>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class StaticInstances(Type type, FieldInfo[] sources)
{
    private const BindingFlags Static = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly ConditionalWeakTable<Assembly, ILookup<Type, FieldInfo>> s_constants = [];

    private readonly ConcurrentDictionary<object, bool> _found = new(ReferenceEqualityComparer.Instance);

    /// <summary>Reads the fields, which may run static constructors.</summary>
    public IEnumerable<object> All => sources.SelectMany(ValuesOf).Where(value => value.GetType() == type);

    /// <returns>Null if no static field can hold an object of the type.</returns>
    public static StaticInstances? Of(Type type, Type state) => SourcesOf(type, state) is [_, ..] sources ? new(type, sources) : null;

    /// <summary>The static fields that can hold an object of a type.</summary>
    private static FieldInfo[] SourcesOf(Type type, Type state)
    {
        if (!type.IsClass || type.IsArray || type.ContainsGenericParameters || CodeOrigin.HasGeneratedName(type))
            return [];
        var own = StoredMembers.Hierarchy(type).SelectMany(each => each.GetFields(Static));
        return KnownTypes.IsOfFramework(type)
            ? [.. own.Where(field => field.IsInitOnly && field.FieldType == type)]
            : [.. own.Where(field => CanHold(field, type)).Union(ConstantsOf(type, state))];
    }

    public bool Contains(object value)
    {
        if (_found.ContainsKey(value))
            return true;
        foreach (var source in sources)
        {
            if (Read(source) == value || (source.FieldType != type && ValuesOf(source).Contains(value, ReferenceEqualityComparer.Instance)))
                return _found[value] = true;
        }
        return false;
    }

    private static IEnumerable<FieldInfo> ConstantsOf(Type type, Type state) =>
        from assembly in new[] { type.Assembly, state.Assembly }.Distinct()
        let constants = s_constants.GetValue(assembly, Search)
        from declared in StoredMembers.Hierarchy(type).Concat(type.GetInterfaces())
        from field in constants[declared]
        select field;

    private static ILookup<Type, FieldInfo> Search(Assembly assembly) => AssemblyTypes.Of(assembly)
        .Where(each => !each.ContainsGenericParameters && !each.IsEnum && !CodeOrigin.HasGeneratedName(each))
        .SelectMany(each => each.GetFields(Static))
        .Where(field => field.IsInitOnly && TypeOf(field) is { } declared && !KnownTypes.IsOfFramework(declared))
        .ToLookup(field => field.FieldType);

    private static Type? TypeOf(FieldInfo field)
    {
        try
        {
            return field.FieldType;
        }
        catch (Exception e) when (e is TypeLoadException or IOException)
        {
            return null; // its assembly is not deployed
        }
    }

    private static bool CanHold(FieldInfo field, Type type)
    {
        var declared = field.FieldType;
        Type[] held = declared.IsArray ? [declared.GetElementType()!]
            : declared.IsAssignableTo(typeof(IEnumerable)) ? [declared, .. declared.GenericTypeArguments]
            : [declared];
        return Array.Exists(held, each => !KnownTypes.IsOfFramework(each) && each.IsAssignableFrom(type));
    }

    private static object? Read(FieldInfo source)
    {
        try
        {
            return source.GetValue(null);
        }
        catch (Exception e) when (e is TypeInitializationException or TargetInvocationException)
        {
            return null; // then the application cannot read it either
        }
    }

    private object[] ValuesOf(FieldInfo source)
    {
        var value = Read(source);
        if (value is not IEnumerable items || source.FieldType.IsAssignableFrom(type))
            return value is null ? [] : [value];
        while (true)
        {
            var count = (items as ICollection)?.Count;
            try
            {
                return [.. ((items as IDictionary)?.Values ?? items).OfType<object>()];
            }
            catch (InvalidOperationException) when ((items as ICollection)?.Count != count)
            {
                // Another thread has added an instance.
            }
        }
    }
}
