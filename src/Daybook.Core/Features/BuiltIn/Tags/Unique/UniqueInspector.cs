using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Finds the unique properties of states by reflection.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class UniqueInspector
{
    private static readonly MethodInfo s_typed = typeof(UniqueInspector)
        .GetMethod(nameof(Typed), BindingFlags.NonPublic | BindingFlags.Static)!;

    /// <summary>Those of a state and of the types that derive from it; null when there are none.</summary>
    /// <exception cref="DaybookException">A property with a direct mark has a type whose text does not distinguish its values.</exception>
    public static UniqueProperties? Of(Type state, Action<string> refuse)
    {
        var found = new List<UniqueProperty>();
        foreach (var type in PropertyMarks.VariantsOf(state).Prepend(state))
        {
            foreach (var (property, marks) in PropertyMarks.In<UniqueAttribute>(type))
            {
                var unique = (UniqueProperty)s_typed.MakeGenericMethod(type).Invoke(null, [property, marks[0]])!;
                if ((type == state && PropertyMarks.Direct<UniqueAttribute>(property).Any()) || IsUsable(state, unique, refuse))
                    found.Add(unique);
            }
        }
        return found.Count == 0 ? null : UniqueProperties.Of(state, found);
    }

    private static bool IsUsable(Type state, UniqueProperty unique, Action<string> refuse)
    {
        try
        {
            UniqueProperties.Of(state, [unique]);
            return true;
        }
        catch (DaybookException e)
        {
            refuse($"[Unique] on '{state}.{unique.Name}' has no effect, so duplicates would be accepted. {e.Message} {MarkRules.Removal}");
            return false;
        }
    }

    private static UniqueProperty Typed<TState>(PropertyInfo property, UniqueAttribute mark) =>
        UniqueProperty.Of(property.Name, mark, values => SlotCompiler<TState>.Single(property, values, required: false));
}
