using Daybook.Core.Model;

namespace Daybook.Projections;

/// <summary>Deserializes stored events for projections, and converts old event types to their current ones.</summary>
public interface IEventDecoder
{
    /// <summary>
    /// Deserializes a stored event into an object of its current event type, or returns null if the type is not registered. Implementations
    /// must be thread-safe.
    /// </summary>
    /// <returns>The deserialized, upcast event; null when no type of that name is registered.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: the body is not a value of its type.</exception>
    object? Decode(RecordedEvent recorded);

    /// <summary>
    /// Loads anything that is needed to deserialize the given events, such as decryption keys for personal data. By default, it does
    /// nothing.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: try again later.</exception>
    ValueTask PrepareAsync(IReadOnlyList<RecordedEvent> events, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <summary>
    /// Returns whether a stored event should be skipped, rather than deserialized and passed to projections and reactions. By default, it
    /// returns false.
    /// </summary>
    bool Ignores(RecordedEvent recorded) => false;

    /// <inheritdoc cref="IValueTransform.Redact"/>
    internal string Redact(RecordedEvent? recorded, string text) => text;

    /// <summary>Whether an event belongs to a deleted tenant. That may have changed since it was decoded.</summary>
    internal bool IsDeleted(RecordedEvent recorded) => false;

    /// <inheritdoc cref="ProjectedEvent.HasOtherSubject"/>
    internal bool HasOtherSubject(RecordedEvent recorded) => false;

    /// <inheritdoc cref="CurrentModel.Erasures"/>
    internal int Erasures => 0;

    /// <summary>Whether the events with this stream and tenant were removed from their records when a tenant was deleted.</summary>
    internal bool IsOfDeletedTenant(string stream, string? tenant) => false;

    /// <summary>False for a notice that was imported from another book. This book may have a living tenant of that name.</summary>
    internal bool Applies(TenantDeleted notice) => true;

    /// <inheritdoc cref="ProjectedEvent.AllowedPrefixes"/>
    internal IReadOnlyList<string>? AllowedPrefixes => null;

    /// <inheritdoc cref="EventCodec.Registered"/>
    internal RegisteredEvents Registered => RegisteredEvents.None;

    /// <summary>Has the changes that the application accepts; null for none.</summary>
    internal KnownShapes? Known => null;

    /// <inheritdoc cref="EventCodec.Versions"/>
    internal EventVersions Versions => EventVersions.None;

    /// <summary>Whether an event has no registered type and belongs to no aggregate, such as a raw event of another program.</summary>
    internal bool IsForeign(RecordedEvent recorded) => false;
}
