namespace Daybook.Core.Modeling;

/// <summary>The properties of a state whose values no two aggregates share (<see cref="UniqueAttribute"/>).</summary>
internal abstract class UniqueProperties
{
    /// <summary>The aggregates of the values, one for each property.</summary>
    public abstract IEnumerable<AggregateModel> Values { get; }

    /// <summary>Adds the values that a state has; none for null.</summary>
    /// <exception cref="DaybookException">One of them cannot be recorded (<see cref="ErrorCode.HandlerFailed"/>).</exception>
    public abstract void Collect(object? state, List<Target> values);

    /// <summary>The refusal of a value that another aggregate has.</summary>
    public abstract Rejection Refuse(Target value);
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

    private readonly (string Property, string Reason, AggregateModel Values,
        KeyedSlot<TState> Slot)[] _properties = [.. marked.Select(property =>
    {
        var values = UniqueValue.ModelOf($"{s_category}.{AggregateModel.KebabCase(property.Mark.Name ?? property.Name)}");
        return (property.Name, property.Mark.Reason, values, property.SlotFor(values));
    })];

    public override IEnumerable<AggregateModel> Values => _properties.Select(property => property.Values);

    public override void Collect(object? state, List<Target> values)
    {
        foreach (var property in state is null ? [] : _properties)
        {
            try
            {
                property.Slot.Collect((TState)state!, values, KeyNaming.Exact);
            }
            catch (DaybookException e)
            {
                throw new DaybookException(ErrorCode.HandlerFailed,
                    $"The value of the [Unique] property '{property.Property}' cannot be recorded: it has at least one character, " +
                    $"and with its category, '{property.Values.Category}', at most 200; null is no value. {e.Message}", e);
            }
        }
    }

    public override Rejection Refuse(Target value)
    {
        var (property, reason, values, _) = Array.Find(_properties, property => property.Values == value.Model);
        return Decision.Reject(reason,
            $"Another '{s_category}' has the {property} '{value.Stream.Value[(values.Category.Length + 1)..]}'.");
    }
}
