using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Finds the conventions of Marten that a state uses and that would have no effect.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class StateConventionCheck
{
    private const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    /// <summary>Each finding is a sentence with its remedy.</summary>
    public static IEnumerable<string> Findings(AggregateModel aggregate)
    {
        var state = aggregate.StateType;
        if (CodeOrigin.IsDaybook(state.Assembly))
            return [];
        var forms = new FoldForms(state);
        return
        [
            .. forms.Reversed.Select(method => $"The static method {state.Name}.Apply does not fold " +
                $"'{FoldForms.EventOf(method, state).Name}'. If it should, make the event its first parameter. Otherwise rename it."),
            .. state.GetConstructors(All & ~BindingFlags.Static).Select(each => OfConstructor(aggregate, each)).OfType<string>(),
            .. OfEvolve(state),
            .. OfMarks(state),
        ];
    }

    private static string? OfConstructor(AggregateModel aggregate, ConstructorInfo constructor)
    {
        var state = aggregate.StateType.Name;
        if (ForeignMarks.TakesEnvelope(constructor))
            return $"A constructor of {state} is never called, because it {ForeignMarks.EnvelopeRemedy}.";
        return FoldForms.ParametersOf(constructor) is [{ ParameterType: var only }] && EventTypes.IsEvent(only) && !aggregate.Creates(only)
            ? $"The constructor {state}({only.Name}) does not create the state. Add 'public static {state} Create({only.Name})'."
            : null;
    }

    private static IEnumerable<string> OfEvolve(Type state) =>
        from method in state.GetMethods(All & ~BindingFlags.NonPublic)
        where method.Name is "Evolve" or "EvolveAsync" && !FoldForms.IsCalledByState(method, state)
        select $"{state.Name}.{method.Name} is never called. Call it from an Apply method that takes the base type of the events.";

    private static IEnumerable<string> OfMarks(Type state) =>
        from member in StateMember.AllOf(state)
        where !member.IsNamed("Id") && ForeignMarks.Has(member.Declaration, "Identity", "AggregateIdentity", "NaturalKey")
        select $"Marten's attribute on {state.Name}.{member.Declaration.Name} has no effect. Remove it, and set the member from an " +
            "event or from EventContext.Stream.";
}
