namespace Daybook.Testing.Scenarios;

/// <summary>Events of one aggregate as a scenario names it.</summary>
/// <param name="Key">A key as it stands in commands, or a stream; null for an event whose tags name its aggregates.</param>
/// <param name="State">The aggregate's state type; null when it follows from the events.</param>
/// <param name="Events">The events, oldest first.</param>
internal sealed record KeyedEvents(object? Key, Type? State, IReadOnlyList<object> Events)
{
    /// <summary>What a caller has named: a key and its events, or tagged events alone.</summary>
    public static IEnumerable<KeyedEvents> Of(object key, object[] events) =>
        BookProbe.IsEventType(key.GetType()) ? events.Prepend(key).Select(@event => new KeyedEvents(null, null, [@event]))
            : [new KeyedEvents(key, null, events)];
}
