using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Finds the types of an assembly by what they derive from. Each assembly is searched once.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class AssemblyTypes
{
    private static readonly ConditionalWeakTable<Assembly, ILookup<Type, Type>> s_derived = [];

    /// <summary>The types that can be loaded.</summary>
    public static IEnumerable<Type> Of(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException e)
        {
            return e.Types.OfType<Type>();
        }
    }

    /// <summary>For each base class and interface, without its type arguments, the types that have it.</summary>
    public static ILookup<Type, Type> ByBase(Assembly assembly) =>
        assembly.IsDynamic ? Search(assembly) : s_derived.GetValue(assembly, Search);

    private static ILookup<Type, Type> Search(Assembly assembly) => Of(assembly)
        .SelectMany(BasesOf, (type, parent) => (Type: type, Base: CodeOrigin.DefinitionOf(parent)))
        .ToLookup(each => each.Base, each => each.Type);

    private static IEnumerable<Type> BasesOf(Type type) => StoredMembers.Hierarchy(type).Skip(1).Concat(type.GetInterfaces());
}
