using System.Reflection;
using Daybook.Core.Model;

namespace Daybook.Postgres.Schema;

/// <summary>Finds the types that a class's code mentions, from its IL: patterns, casts, calls, type arguments.</summary>
internal static class MentionedTypes
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>The types mentioned, including in closures and iterators of the class. Empty where code has no IL at run time.</summary>
    internal static IReadOnlySet<Type> In(Type type)
    {
        var found = new HashSet<Type>();
        Visit(type, found);
        return found;
    }

    private static void Visit(Type type, HashSet<Type> found)
    {
        foreach (var method in type.GetMethods(Declared).Cast<MethodBase>().Concat(type.GetConstructors(Declared)))
        {
            try
            {
                foreach (var member in CodeReader.MembersOf(method, withTypes: true))
                    Add(member, found);
            }
            catch (Exception e) when (CodeReader.IsUnreadable(e))
            {
                // An incomplete list costs at most a warning.
            }
        }
        foreach (var nested in type.GetNestedTypes(Declared))
            Visit(nested, found);
    }

    private static void Add(MemberInfo? member, HashSet<Type> found)
    {
        if (member is Type type)
        {
            if (!found.Add(type))
                return;
            foreach (var argument in type.IsGenericType ? type.GetGenericArguments() : [])
                Add(argument, found);
            return;
        }
        Add(member?.DeclaringType, found);
        foreach (var argument in member is MethodInfo { IsGenericMethod: true } method ? method.GetGenericArguments() : [])
            Add(argument, found);
    }
}
