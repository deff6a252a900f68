namespace Daybook.Core.Model;

/// <summary>The point at which a feature transforms serialized values on their way to and from the journal, as encryption does.</summary>
/// <remarks>The synchronous methods may throw <see cref="LoadNeededException"/>, and <see cref="Seal"/> also
/// <see cref="ValueRejectedException"/>.</remarks>
internal interface IValueTransform
{
    /// <summary>Whether it changes any value that this model writes. Reads always use it, since another release may have written.</summary>
    bool IsActive { get; }

    /// <summary>The form in which an event is written; the argument itself if it needs no change.</summary>
    /// <param name="event">The event, or its <see cref="EventData"/>.</param>
    /// <param name="stream">The stream that it is written to.</param>
    object Seal(object @event, StreamId stream);

    /// <summary>Transforms the commands that an accepted decision schedules, once all its other events are sealed.</summary>
    void SealCommands(in DecidedCommand decided, List<NewTimer> timers);

    /// <summary>Notes that an event was folded into a state with a <see cref="FoldDependency"/>.</summary>
    /// <param name="model">The model of the state.</param>
    /// <param name="stream">Its stream.</param>
    /// <param name="before">The state before, as it is kept.</param>
    /// <param name="after">The state after.</param>
    /// <param name="written">The event in the form in which it is written.</param>
    void Folded(AggregateModel model, StreamId stream, object? before, object? after, object written);

    /// <returns>The <see cref="EventData"/> to record for the result, or the text to record for the detail of a rejection; null to record
    /// the outcome as it is.</returns>
    object? SealOutcome(in DecidedCommand decided);

    /// <summary>A stored body as the serializer can read it. Call <c>PrepareAsync</c> first.</summary>
    ReadOnlySpan<byte> Open(Type type, ReadOnlySpan<byte> body);

    /// <summary>Whether stored JSON is a transformed value, or has one inside.</summary>
    bool IsSealed(ReadOnlySpan<byte> json, bool orInside = false);

    /// <summary>Whether a stored event is transformed on behalf of anything but its own stream.</summary>
    bool DependsOnOthers(RecordedEvent recorded);

    /// <summary>A recorded outcome as its sender received it.</summary>
    ValueTask<Outcome> OpenAsync(Outcome recorded, CancellationToken cancellationToken);

    /// <summary>The text to record for the receipt of a command; null if its decision says nothing about that.</summary>
    string? SealReceipt(in DecidedCommand decided, RequestReceipt receipt);

    /// <summary>The <see cref="RequestReceipt.Text"/> of a recorded receipt.</summary>
    ValueTask<string> OpenReceiptAsync(string recorded, CancellationToken cancellationToken);

    /// <summary>The options of a command as they are recorded.</summary>
    CommandOptions ToRecord(object command, CommandOptions options);

    /// <summary>Loads what is needed to read an event.</summary>
    ValueTask PrepareAsync(RecordedEvent recorded, CancellationToken cancellationToken);

    /// <summary>Loads what is needed to read events.</summary>
    ValueTask PrepareAsync(IEnumerable<RecordedEvent> events, CancellationToken cancellationToken);

    /// <summary>Removes the protected content of an event from a message about it, so that the message can be stored.</summary>
    string Redact(RecordedEvent? recorded, string text);

    /// <summary>Removes the protected content of a command from a message about it.</summary>
    /// <param name="command">The command; null for an append.</param>
    /// <param name="options">Its options, with what was prepared for it.</param>
    /// <param name="targets">The aggregates that its handler saw.</param>
    /// <param name="states">Their states.</param>
    Func<string, string> MaskOf(
        object? command, CommandOptions? options = null, ReadOnlySpan<Target> targets = default,
        ReadOnlySpan<StreamState> states = default);
}

/// <summary>A command with its decision, before the outcome is recorded.</summary>
internal readonly ref struct DecidedCommand
{
    /// <summary>Null for an append.</summary>
    public required object? Command { get; init; }

    /// <summary>Its options, with what was prepared for it.</summary>
    public required CommandOptions Options { get; init; }

    public required Decision Decision { get; init; }

    /// <summary>The serialized result, if there is one.</summary>
    public required EventData? Result { get; init; }

    /// <summary>The events of all streams, as they are written.</summary>
    public required IEnumerable<object> Events { get; init; }

    /// <summary>The aggregates that it was decided on, starting with the command's own.</summary>
    public required ReadOnlySpan<Target> Targets { get; init; }

    /// <summary>Their states before the decision.</summary>
    public required ReadOnlySpan<StreamState> States { get; init; }
}

/// <summary>A timer that a decision sets.</summary>
/// <param name="Stream">The stream that holds it.</param>
/// <param name="Events">The new events of that stream as they are written; changed in place.</param>
/// <param name="Index">The index of its event.</param>
/// <param name="Command">Its command.</param>
internal readonly record struct NewTimer(StreamId Stream, ArraySegment<object> Events, int Index, object Command);
