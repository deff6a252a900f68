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

    /// <summary>Those of a state; null when it has none.</summary>
    /// <exception cref="DaybookException">The type of a property has no text that distinguishes its values.</exception>
    public static UniqueProperties? Of(Type state) => PropertyMarks.In<UniqueAttribute>(state).ToArray() is not [] and var marked
        ? (UniqueProperties)s_typed.MakeGenericMethod(state).Invoke(null, BindingFlags.DoNotWrapExceptions, null, [marked], null)!
        : null;

    private static UniqueProperties Typed<TState>((PropertyInfo Property, UniqueAttribute[] Marks)[] marked) =>
        UniqueProperties.Of(marked.Select(mark => new UniqueProperty<TState>(
            mark.Property.Name, mark.Marks[0], values => SlotCompiler<TState>.Single(mark.Property, values, required: false))));
}
