using System.Text.Json.Serialization;
using Daybook.Orleans.Storage;

namespace Daybook.Orleans;

/// <summary>
/// The stored form of an event of a <c>JournaledGrain</c> that has no <see cref="EventTypeAttribute"/>. Projections and reactions get the
/// event itself. They get this only in a process that lacks the event's type, or is neither a silo nor a client of Orleans.
/// </summary>
/// <param name="Type">Orleans' name of the type: its alias, or its full name and assembly.</param>
/// <param name="Data">The event as the grain storage serializer wrote it.</param>
[EventType("orleans.event.v1", ChangesState = false)]
public sealed record GrainEvent(string Type, [property: JsonConverter(typeof(EmbeddedJsonConverter))] byte[] Data);

/// <summary>A <c>JournaledGrain</c> has called <c>ClearLogAsync</c>. Its earlier events stay in the stream, but the grain starts again at
/// version 0.</summary>
[EventType("orleans.log-cleared.v1", ChangesState = false)]
public sealed record GrainLogCleared;
