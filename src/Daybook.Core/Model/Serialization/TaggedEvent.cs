namespace Daybook.Core.Model;

/// <summary>An event that belongs to several aggregates. It stands in the stream of each.</summary>
/// <param name="Event">The event, or its stored form.</param>
/// <param name="Streams">The names of the streams; the first is the event's own, the others hold copies,
/// which readers of all events pass over.</param>
internal sealed record TaggedEvent(object Event, string[] Streams);
