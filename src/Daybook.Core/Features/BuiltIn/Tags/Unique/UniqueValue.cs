using Daybook.Core.Features;
using Daybook.Core.Model;

namespace Daybook.Core.Modeling; // part of the fingerprint of its snapshots, so it cannot change

/// <summary>Which aggregate has a unique value; an aggregate itself, whose key is a hash of the value.</summary>
/// <param name="Owner">The stream of the aggregate that has it; null for none.</param>
internal sealed record UniqueValue(string? Owner)
{
    /// <summary>The aggregate that the engine keeps for the values of one property.</summary>
    public static AggregateModel ModelOf(string category) => new(
        typeof(UniqueValue), category,
        new(typeof(UniqueValue), "Create",
            new Dictionary<Type, Func<object, object>> { [typeof(ValueTaken)] = e => new UniqueValue(((ValueTaken)e).Owner) }),
        new(typeof(UniqueValue), "Apply", new Dictionary<Type, Func<object, object, object>>
        {
            [typeof(ValueTaken)] = (_, e) => new UniqueValue(((ValueTaken)e).Owner),
            [typeof(ValueFreed)] = (_, _) => new UniqueValue(Owner: null),
        }));
}
