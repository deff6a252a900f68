using Daybook.Core.Model;
using Daybook.Core.Modeling;

namespace Daybook.Core.Features;

/// <summary>The properties of a state whose values no two aggregates share (<see cref="UniqueAttribute"/>).</summary>
internal sealed class UniqueProperties(UniqueRule[] rules) : IStateConstraint
{
    /// <summary>One for each property.</summary>
    public UniqueRule[] Rules => rules;

    public static UniqueProperties Of<TState>(IEnumerable<UniqueProperty<TState>> marked) => new([.. marked.Select(RuleOf)]);

    public void Apply(DecisionDraft draft) => new UniqueClaims(draft).Apply(this);

    private static UniqueRule RuleOf<TState>(UniqueProperty<TState> property)
    {
        var name = AggregateModel.KebabCase(property.Mark.Name ?? property.Name);
        var claims = UniqueValue.ModelOf($"{AggregateModel.CategoryOf(typeof(TState))}.{name}");
        var slot = property.SlotFor(claims);
        return new UniqueRule(property.Name, property.Mark.Reason, claims, state => slot.TextOf((TState)state));
    }
}

/// <summary>One property of a state whose values no two aggregates share.</summary>
/// <param name="Name">The name of the property.</param>
/// <param name="Mark">What it is marked with.</param>
/// <param name="SlotFor">Makes what reads its value, given the aggregate that the engine keeps for the values.</param>
internal sealed record UniqueProperty<TState>(string Name, UniqueAttribute Mark, Func<AggregateModel, KeyedSlot<TState>> SlotFor);
