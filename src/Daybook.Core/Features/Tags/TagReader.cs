using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Reads one tag of events of one type.</summary>
/// <param name="aggregate">What the events belong to by it.</param>
/// <param name="properties">How many properties make the key.</param>
internal abstract class TagReader(AggregateModel aggregate, int properties)
{
    public AggregateModel Aggregate => aggregate;

    public int Properties => properties;

    /// <summary>Adds the aggregates that an event belongs to.</summary>
    /// <exception cref="DaybookException">The value of the tag names none.</exception>
    public abstract void Collect(object @event, List<Target> targets, KeyNaming naming);
}

/// <inheritdoc/>
/// <param name="aggregate">What the events belong to by it.</param>
/// <param name="properties">How many properties make the key.</param>
/// <param name="slot">Reads the keys: an event names aggregates as a command does.</param>
internal sealed class TagReader<TEvent>(AggregateModel aggregate, int properties, KeyedSlot<TEvent> slot) : TagReader(aggregate, properties)
    where TEvent : notnull
{
    public override void Collect(object @event, List<Target> targets, KeyNaming naming) => slot.Collect((TEvent)@event, targets, naming);
}
