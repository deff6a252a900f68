using Daybook.Analyzers.Models;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Daybook.Analyzers.Keys;

/// <summary>A call that names an aggregate by its key alone, with the events that follow it.</summary>
/// <param name="key">The expression of the key.</param>
/// <param name="events">The static types of the events; null for a timer.</param>
internal sealed class KeyedEmission(IOperation key, List<ITypeSymbol?> events)
{
    public IOperation Key => key;

    /// <returns>Null for any other call.</returns>
    public static KeyedEmission? Of(IInvocationOperation call)
    {
        if (call.TargetMethod is not { Name: "On", IsGenericMethod: false,
                ContainingType: { Name: "Decision" or "DecisionExtensions", ContainingNamespace.Name: "Daybook" } }
            || ArgumentOf(call, "key") is not { Type: { } type } given || (Symbols.UnderlyingOf(type) ?? type).Name == "StreamId")
            return null;
        List<ITypeSymbol?> types = [];
        while (call.Parent is IInvocationOperation { TargetMethod.Name: "Emit" or "And" or "Schedule" or "Cancel" } next)
            types.Add(ArgumentOf(call = next, "event")?.Type);
        return new(given, types.Count > 0 ? types : [call.SemanticModel!.Compilation.ObjectType]);
    }

    /// <summary>The parameters that the key may be meant for: those whose key it is computed from, or else those that fit best.</summary>
    public KeyedState[] MeantAmong(KeyedState[] all)
    {
        var used = key.DescendantsAndSelf()
            .Select(each => (each as IPropertyReferenceOperation)?.Property ?? (ISymbol?)(each as IParameterReferenceOperation)?.Parameter)
            .OfType<ISymbol>().ToList();
        var meant = Prefer(all, each => used.Exists(each.IsKeyedBy) || each.FixedKey == $"{key.ConstantValue.Value}");
        return Prefer(Prefer(meant, each => each.HasKeysLike(key.Type!)), each => events[0] is { } first && each.Folds(first));
    }

    /// <summary>Whether all events reach the meant aggregate if another has the same key; see KeySelection in Daybook.Core.</summary>
    public bool Selects(KeyedState meant, KeyedState other)
    {
        KeyedState[] previous = [];
        foreach (var type in events)
        {
            var isUnknown = type is { SpecialType: SpecialType.System_Object } or { IsAbstract: true } or ITypeParameterSymbol;
            var selected = isUnknown && !meant.SharesEventsWith(other) ? [meant]
                : Prefer([meant, other], each => type is not null && each.Folds(type));
            previous = Prefer(Prefer(selected, each => each.HasKeysLike(key.Type!)), each => Array.IndexOf(previous, each) >= 0);
            if (Array.IndexOf(previous, other) >= 0 && !(IsTagged(type, meant) && IsTagged(type, other)))
                return false;
        }
        return true;
    }

    private static bool IsTagged(ITypeSymbol? type, KeyedState with) =>
        type is INamedTypeSymbol named && EventWriter.CategoriesOf(named).Contains(StateWriter.CategoryOf(with.State));

    private static KeyedState[] Prefer(KeyedState[] all, Predicate<KeyedState> rule) =>
        Array.FindAll(all, rule) is { Length: > 0 } preferred ? preferred : all;

    private static IOperation? ArgumentOf(IInvocationOperation call, string parameter)
    {
        var value = call.Arguments.FirstOrDefault(argument => argument.Parameter?.Name == parameter)?.Value;
        return value is IConversionOperation { IsImplicit: true } conversion ? conversion.Operand : value;
    }
}
