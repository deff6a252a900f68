using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Finds attributes of properties, those of positional records included:
/// there the attribute stands on the parameter of the constructor.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class PropertyMarks
{
    /// <summary>The public properties of a type that have an attribute, each with its attributes.</summary>
    public static IEnumerable<(PropertyInfo Property, TMark[] Marks)> In<TMark>(Type type)
        where TMark : Attribute =>
        from property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
        where property.GetIndexParameters().Length == 0
        let marks = property.GetCustomAttributes<TMark>().Concat(OfParameter<TMark>(property)).ToArray()
        where marks.Length > 0
        select (property, marks);

    private static IEnumerable<TMark> OfParameter<TMark>(PropertyInfo property)
        where TMark : Attribute =>
        property.DeclaringType!.GetConstructors().SelectMany(constructor => constructor.GetParameters())
            .Where(parameter => parameter.Name == property.Name && parameter.ParameterType == property.PropertyType)
            .SelectMany(parameter => parameter.GetCustomAttributes<TMark>());
}
