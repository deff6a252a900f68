using System.Text.Json.Serialization;
using Daybook.Orleans.Storage;

namespace Daybook.Orleans;

/// <summary>
/// The stored form of an event that an Orleans <c>JournaledGrain</c> raised: its type name and serialized bytes. It is used for event
/// classes without an <see cref="EventTypeAttribute"/>.
/// </summary>
/// <remarks>
/// Projections and reactions normally get the original event. They get this wrapper only in a process that lacks the event's type, or is
/// neither an Orleans silo nor an Orleans client.
/// </remarks>
/// <param name="Type">The name of the original event's type: its Orleans alias, or else its full name and assembly.</param>
/// <param name="Data">The original event's bytes, as serialized by Orleans' grain storage serializer.</param>
[EventType("orleans.event.v1", ChangesState = false)]
public sealed record GrainEvent(string Type, [property: JsonConverter(typeof(EmbeddedJsonConverter))] byte[] Data);

/// <summary>
/// The event recorded when a <c>JournaledGrain</c> calls <c>ClearLogAsync</c>. Its earlier events stay in the stream, but the grain starts
/// again at version 0.
/// </summary>
[EventType("orleans.log-cleared.v1", ChangesState = false)]
public sealed record GrainLogCleared;
