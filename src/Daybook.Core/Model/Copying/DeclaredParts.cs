using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>The types that a state is made of, as far as its declarations show them.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class DeclaredParts
{
    /// <summary>The types of a state's fields, of their elements and so on. The state itself is among them only if it is recursive.
    /// </summary>
    public static List<Type> Of(Type state)
    {
        var seen = new VisitedMembers();
        List<Type> parts = [.. PartsOf(state).Where(seen.Add)];
        for (var i = 0; i < parts.Count; i++)
            parts.AddRange([.. PartsOf(parts[i]).Where(seen.Add)]);
        return parts;
    }

    /// <summary>Whether the application declares a class for which <c>==</c> compares references.</summary>
    public static bool ComparesByReference(Type type) => type is { IsClass: true, IsArray: false } && !KnownTypes.IsOfFramework(type)
        && !StoredMembers.Hierarchy(type).Any(each => each.GetMember("op_Equality", BindingFlags.Public | BindingFlags.Static) is not []);

    private static IEnumerable<Type> PartsOf(Type type) => type.GetElementType() is { } element
        ? [element]
        :
        [
            .. StoredMembers.Hierarchy(type).Where(KnownTypes.IsOfFramework).SelectMany(each => each.GenericTypeArguments),
            .. PrivateMembers.FieldsOf(type).Select(field => field.FieldType),
            .. type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false).Select(mark => mark.DerivedType),
        ];
}
