using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Diagnostics;

namespace Daybook.Core.Model;

/// <summary>Finds the methods of a state that have the form of a fold under another name, and that nothing calls. The analyzer's
/// <c>UncalledMethods</c> does the same.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class UncalledFolds
{
    /// <summary>Each finding is a sentence with its remedy.</summary>
    public static IEnumerable<string> Findings(AggregateModel aggregate) =>
        from method in StoredMembers.Hierarchy(aggregate.StateType).Where(type => !CodeOrigin.IsPlatform(type.Assembly.GetName()))
            .SelectMany(type => type.GetMethods(CodeDigest.Declared))
        where method is { Name: not ("Apply" or "Create" or "ShouldDelete" or "Handle" or "Evolve"), IsSpecialName: false }
        where !method.Name.Contains('.', StringComparison.Ordinal) && !method.Name.StartsWith('<')
        let @event = EventOf(method, aggregate.StateType)
        where @event is not null
        let meant = method.IsStatic && FoldForms.ParametersOf(method).Length == 1 ? "Create" : "Apply"
        where IsMissed(aggregate, method, @event, meant) && !Callers.Exist(method, aggregate.StateType)
        select $"The method {method.Name}({@event.Name}) of '{aggregate.StateType}' is never called, so that event does not change the " +
            $"state. Make it public and name it {meant}, or remove it.";

    /// <returns>Null if the method does not have the parameters and the result of a fold.</returns>
    private static Type? EventOf(MethodInfo method, Type state)
    {
        var taken = Array.ConvertAll(FoldForms.ParametersOf(method), parameter => parameter.ParameterType);
        var takesState = !method.IsStatic || taken.Contains(state);
        var returnsState = state.IsAssignableFrom(method.ReturnType) || (takesState && method.ReturnType == typeof(void));
        return returnsState && taken.Where(type => type != state).ToArray() is [var only] && FoldForms.IsFolded(only) ? only : null;
    }

    /// <summary>A fold for a base type may handle the event, or call the method dynamically. Then only a similar name shows the mistake.
    /// </summary>
    private static bool IsMissed(AggregateModel aggregate, MethodInfo method, Type @event, string meant)
    {
        if (Spelling.AreSimilar(method.Name, meant) && !aggregate.Parameters.Contains(@event))
            return true;
        Type[] related = [@event, .. EventTypes.DerivedFrom(@event)];
        if (!Array.Exists(related, type => meant == "Create" ? aggregate.Knows(type) : aggregate.Applies(type)))
            return true;
        return !aggregate.Parameters.Any(@event.IsAssignableFrom) && !FoldDispatch.MayHandle(aggregate.StateType, related, method.Name);
    }
}
