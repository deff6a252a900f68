namespace Daybook;

/// <summary>
/// The stream, version and metadata of the event that is being folded. A state's <c>Create</c>, <c>Apply</c> or constructor receives them
/// by declaring a last parameter of this type. They are the same when the command is decided and when the state is rebuilt.
/// </summary>
/// <param name="Stream">The aggregate's stream. For a tenant, it is the stored name.</param>
/// <param name="Version">The event's number in that stream, starting at 1.</param>
/// <param name="Metadata">The time, ids and headers of the command that produced the event.</param>
/// <example>
/// <code>
/// public void Apply(Shipped e, EventContext context) => ShippedAt = context.Metadata.Time;
/// </code>
/// </example>
public readonly record struct EventContext(StreamId Stream, StreamVersion Version, EventMetadata Metadata);
