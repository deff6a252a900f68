using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Reads one tag of events of one type.</summary>
/// <param name="Aggregate">What the events belong to by it.</param>
/// <param name="Properties">How many properties make the key.</param>
/// <param name="Collect">Adds the aggregates that an event belongs to; throws if the value of the tag names none.</param>
internal sealed record TagReader(AggregateModel Aggregate, int Properties, Action<object, List<Target>, KeyNaming> Collect)
{
    /// <summary>The name of the property, or those of several.</summary>
    public required string Source { get; init; }

    /// <summary>Reads the keys with a slot: an event names aggregates as a command does.</summary>
    public static TagReader Of<TEvent>(AggregateModel aggregate, int properties, KeyedSlot<TEvent> slot) =>
        new(aggregate, properties, (@event, targets, naming) => slot.Collect((TEvent)@event, targets, naming)) { Source = slot.Property };
}
