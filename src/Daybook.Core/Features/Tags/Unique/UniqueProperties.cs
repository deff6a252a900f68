using Daybook.Core.Model;
using Daybook.Core.Modeling;

namespace Daybook.Core.Features;

/// <summary>The properties of a state whose values no two aggregates share (<see cref="UniqueAttribute"/>).</summary>
internal abstract class UniqueProperties : IStateConstraint
{
    /// <summary>One for each property.</summary>
    public abstract UniqueRule[] Rules { get; }

    public void Apply(DecisionDraft draft) => new UniqueClaims(draft).Apply(this);
}

/// <summary>One property of a state whose values no two aggregates share.</summary>
/// <param name="Name">The name of the property.</param>
/// <param name="Mark">What it is marked with.</param>
/// <param name="SlotFor">Makes what reads its value, given the aggregate that the engine keeps for the values.</param>
internal sealed record UniqueProperty<TState>(string Name, UniqueAttribute Mark, Func<AggregateModel, KeyedSlot<TState>> SlotFor);

/// <inheritdoc/>
internal sealed class UniqueProperties<TState>(IReadOnlyList<UniqueProperty<TState>> marked) : UniqueProperties
    where TState : class
{
    private static readonly string s_category = AggregateModel.CategoryOf(typeof(TState));

    public override UniqueRule[] Rules { get; } = [.. marked.Select(RuleOf)];

    private static UniqueRule RuleOf(UniqueProperty<TState> property)
    {
        var claims = UniqueValue.ModelOf($"{s_category}.{AggregateModel.KebabCase(property.Mark.Name ?? property.Name)}");
        var slot = property.SlotFor(claims);
        return new UniqueRule(property.Name, property.Mark.Reason, claims, state => slot.TextOf((TState)state));
    }
}
