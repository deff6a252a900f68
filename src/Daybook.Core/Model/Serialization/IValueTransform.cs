namespace Daybook.Core.Model;

/// <summary>The point at which a feature transforms serialized values on their way to and from the journal, as encryption does.</summary>
internal interface IValueTransform
{
    /// <summary>Whether it changes any value that this model writes. Reads always use it, since another release may have written.</summary>
    bool IsActive { get; }

    /// <summary>The form in which an event is written; the argument itself if it needs no change.</summary>
    /// <param name="event">The event, or its <see cref="EventData"/>.</param>
    /// <param name="stream">The stream that it is written to.</param>
    object Seal(object @event, StreamId stream);

    /// <summary>A stored body as the serializer can read it. Call <c>PrepareAsync</c> first.</summary>
    ReadOnlySpan<byte> Open(Type type, ReadOnlySpan<byte> body);

    /// <summary>A recorded outcome as its sender received it.</summary>
    ValueTask<Outcome> OpenAsync(Outcome recorded, CancellationToken cancellationToken);

    /// <summary>The options of a command as they are recorded.</summary>
    CommandOptions ToRecord(object command, CommandOptions options);

    /// <summary>Loads what is needed to read an event.</summary>
    ValueTask PrepareAsync(RecordedEvent recorded, CancellationToken cancellationToken);

    /// <summary>Loads what is needed to read events.</summary>
    ValueTask PrepareAsync(IEnumerable<RecordedEvent> events, CancellationToken cancellationToken);

    /// <summary>Removes the protected content of an event from a message about it, so that the message can be stored.</summary>
    string Redact(RecordedEvent? recorded, string text);
}
