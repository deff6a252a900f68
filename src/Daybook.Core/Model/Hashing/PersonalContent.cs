using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Finds out from a type alone whether its values can hold personal data, at any depth.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class PersonalContent
{
    private const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;
    private const int MostTypes = 1000;

    /// <summary>True if a member is marked, or if a declared type does not show which members there are.</summary>
    /// <param name="type">The type.</param>
    /// <param name="onlyMarks">True to disregard the members that it does not show.</param>
    public static bool MayBeIn(Type type, bool onlyMarks = false)
    {
        var seen = new VisitedMembers(MostTypes);
        var open = new Stack<Type>([type]);
        seen.Add(type);
        while (open.TryPop(out var next))
        {
            var isHidden = next == typeof(object) || (next.IsAbstract && !KnownTypes.IsOfFramework(next));
            if (seen.IsExceeded || (isHidden && !onlyMarks) || PropertyMarks.ByName<PersonalDataAttribute>(next).Any())
                return true;
            foreach (var part in PartsOf(next).Where(seen.Add))
                open.Push(part);
        }
        return seen.IsExceeded;
    }

    private static IEnumerable<Type> PartsOf(Type type)
    {
        if (type.GetElementType() is { } element)
            return [element];
        if (KnownTypes.IsOfFramework(type))
            return type.GenericTypeArguments;
        return type.GetProperties(Public).Select(property => property.PropertyType)
            .Concat(type.GetFields(Public).Select(member => member.FieldType))
            .Concat(type.GetInterfaces().Where(IsSequence))
            .Concat(PropertyMarks.VariantsOf(type));
    }

    private static bool IsSequence(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IEnumerable<>);
}
