using Daybook.Core.Model;
using Daybook.Core.Modeling;

namespace Daybook.Core.Features;

/// <summary>The properties of a state whose values no two aggregates share (<see cref="UniqueAttribute"/>).</summary>
internal sealed class UniqueProperties(UniqueRule[] rules) : IStateConstraint
{
    /// <summary>One for each property.</summary>
    public UniqueRule[] Rules => rules;

    public static IEnumerable<UniqueRule> RulesIn(BookModel model) => model.Aggregates.SelectMany(each => each.Unique?.Rules ?? []);

    /// <summary>Properties of one name in several derived types share their values.</summary>
    public static UniqueProperties Of(Type state, IEnumerable<UniqueProperty> marked) =>
        new([.. marked.GroupBy(property => property.Name).Select(same => RuleOf(state, [.. same]))]);

    public void Apply(DecisionDraft draft) => new UniqueClaims(draft).Apply(this);

    private static UniqueRule RuleOf(Type state, UniqueProperty[] same)
    {
        var (name, mark, _) = same[0];
        var claims = UniqueValue.ModelOf($"{AggregateModel.CategoryOf(state)}.{AggregateModel.KebabCase(mark.Name ?? name)}");
        var read = same.Select(property => property.ReaderFor(claims)).Aggregate((first, next) => value => first(value) ?? next(value));
        return new UniqueRule(name, mark.Reason, claims, read);
    }
}

/// <summary>One property of a state whose values no two aggregates share.</summary>
/// <param name="Name">The name of the property.</param>
/// <param name="Mark">What it is marked with.</param>
/// <param name="ReaderFor">Makes what reads its value, given the aggregate that the engine keeps for the values.</param>
internal sealed record UniqueProperty(string Name, UniqueAttribute Mark, Func<AggregateModel, Func<object, string?>> ReaderFor)
{
    /// <summary>A state that is not a <typeparamref name="TOwner"/> has no value.</summary>
    public static UniqueProperty Of<TOwner>(string name, UniqueAttribute mark, Func<AggregateModel, KeyedSlot<TOwner>> slotFor) =>
        new(name, mark, claims =>
        {
            var slot = slotFor(claims);
            return state => state is TOwner owner ? slot.TextOf(owner) : null;
        });
}
