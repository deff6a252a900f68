using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>
/// Finds the attributes of members. An attribute belongs to a member if it stands on a property or a constructor parameter with the
/// member's name, in the type, a base class or an interface.
/// </summary>
/// <remarks>A <em>direct</em> mark stands on the property, on one that it overrides, or on a public constructor's parameter of exactly its
/// name and type. 0.3.0 finds only these, so its books ignore any other mark.</remarks>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class PropertyMarks
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <summary>The public properties of a type that have an attribute, each with its attributes, the nearest first.</summary>
    public static IEnumerable<(PropertyInfo Property, TMark[] Marks)> In<TMark>(Type type, bool directOnly = false)
        where TMark : Attribute
    {
        var properties = Array.FindAll(
            type.GetProperties(BindingFlags.Public | BindingFlags.Instance), property => property.GetIndexParameters().Length == 0);
        var all = directOnly ? [] : ByName<TMark>(type).ToArray();
        foreach (var property in properties)
        {
            TMark[] direct = [.. Direct<TMark>(property)];
            var isVisible = property.GetMethod is { IsPublic: true }
                && property == Array.Find(properties, one => one.Name == property.Name);
            var others = all.Where(found => isVisible && MarkRules.AreOneName(found.Name, property.Name)).Select(found => found.Mark);
            if ((TMark[])[.. direct, .. others.Except(direct)] is [_, ..] marks)
                yield return (property, marks);
        }
    }

    /// <summary>All attributes on the properties and constructor parameters of a type, the nearest first.</summary>
    public static IEnumerable<(string Name, TMark Mark)> ByName<TMark>(Type type)
        where TMark : Attribute =>
        from owner in OwnersOf(type)
        from site in SitesOf(owner)
        from mark in site.Site.GetCustomAttributes(typeof(TMark), inherit: false)
        select (site.Name, (TMark)mark);

    public static IEnumerable<TMark> Direct<TMark>(PropertyInfo property)
        where TMark : Attribute =>
        property.GetCustomAttributes<TMark>().Concat(
            property.DeclaringType!.GetConstructors().SelectMany(constructor => constructor.GetParameters())
                .Where(parameter => parameter.Name == property.Name && parameter.ParameterType == property.PropertyType)
                .SelectMany(parameter => parameter.GetCustomAttributes<TMark>()));

    /// <summary>A type, its bases and its interfaces, without those of .NET.</summary>
    public static IEnumerable<Type> OwnersOf(Type type) =>
        StoredMembers.Hierarchy(type).Concat(type.GetInterfaces()).Where(owner => !KnownTypes.IsOfFramework(owner));

    /// <summary>The properties and constructor parameters that a type declares itself.</summary>
    public static IEnumerable<(string Name, ICustomAttributeProvider Site)> SitesOf(Type owner) =>
        owner.GetProperties(Declared).Select(property => (property.Name, (ICustomAttributeProvider)property))
            .Concat(owner.GetConstructors(Declared).SelectMany(constructor => constructor.GetParameters())
                .Select(parameter => (parameter.Name ?? "", (ICustomAttributeProvider)parameter)));

    /// <summary>Whether a type declares how a state of it is created.</summary>
    public static bool CreatesItself(Type type) => type.GetMethods(BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly)
        .Any(method => method.Name == "Create" && method.GetParameters().Length == 1 && type.IsAssignableFrom(method.ReturnType));

    /// <summary>The types in a state's assembly that derive from it, and are not states of their own.</summary>
    public static IEnumerable<Type> VariantsOf(Type state) => state.IsSealed ? [] : AssemblyTypes.Of(state.Assembly)
        .Where(type => type.IsSubclassOf(state) && !type.ContainsGenericParameters && !type.IsAbstract && !CreatesItself(type));
}
