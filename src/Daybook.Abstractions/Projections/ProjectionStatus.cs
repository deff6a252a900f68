using System.Text.Json.Serialization;

namespace Daybook.Projections;

/// <summary>A snapshot of a projection's status on one partition.</summary>
public sealed record ProjectionStatus
{
    /// <summary>The name and version of the projection that this status describes.</summary>
    public required ProjectionId Projection { get; init; }

    /// <summary>
    /// The number of the read model copy that this status describes. A rebuild can fill a new copy while queries use the old one. Default
    /// 1.
    /// </summary>
    /// <remarks>See <see cref="IProjectionWriter.Build"/>.</remarks>
    public int Build { get; init; } = 1;

    /// <summary>
    /// Whether queries use the read model that this status describes. False, for example, for a replacement that is still being rebuilt.
    /// Default true.
    /// </summary>
    public bool IsCurrent { get; init; } = true;

    /// <summary>The partition of the book that this status describes. A projection has a separate status for each partition.</summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public required PartitionId Partition { get; init; }

    /// <summary>
    /// A number that increases whenever a process takes over the partition (a fencing token). Default 0, which means unknown.
    /// </summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public Epoch Epoch { get; init; }

    /// <summary>The projection's current state.</summary>
    [JsonConverter(typeof(JsonStringEnumConverter<ProjectionState>))]
    public required ProjectionState State { get; init; }

    /// <summary>How far the projection has read the partition's event log: the offset that it continues from.</summary>
    /// <remarks>It is 0 until the stored checkpoint has been loaded.</remarks>
    [JsonConverter(typeof(IdentifierConverter))]
    public required JournalOffset Checkpoint { get; init; }

    /// <summary>
    /// The offset of the end of the partition's durably stored event log. The projection has caught up when it reaches this offset.
    /// </summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public required JournalOffset Head { get; init; }

    /// <summary>
    /// How far the projection is behind on this partition, in event log entries; 0 if it has caught up. One entry can hold several events.
    /// </summary>
    public long Lag => Math.Max(0, Head.Value - Checkpoint.Value);

    /// <summary>A description of the current error, or null if there is none.</summary>
    public string? Error { get; init; }

    /// <summary>The code of the projection's current error; null if there is no error, or it has no code.</summary>
    [JsonConverter(typeof(JsonStringEnumConverter<ErrorCode>))]
    public ErrorCode? Code { get; init; }

    /// <summary>
    /// The event that the projection failed on and stopped at, until an operator retries or skips it. Null if no single event has stopped
    /// it.
    /// </summary>
    public RecordedEvent? ParkedAt { get; init; }

    /// <summary>The event that a reaction (an event handler with side effects) failed on and is retrying; null if there is none.</summary>
    /// <remarks>An operator can skip this event.</remarks>
    public RecordedEvent? RetryingAt { get; init; }

    /// <summary>The number of times in a row that the projection has failed; 0 if its last attempt succeeded.</summary>
    public int FailedAttempts { get; init; }

    /// <summary>The number of events that are missing from the read model because an operator skipped them.</summary>
    /// <remarks>The count is stored with the checkpoint, and lasts as long as the read model.</remarks>
    public int Skipped { get; init; }

    /// <summary>
    /// The number of this partition's events that a reaction (an event handler with side effects) failed on and set aside. They are kept
    /// until you replay or drop them.
    /// </summary>
    public int DeadLetters { get; init; }

    /// <summary>Whether the projection is parked because events were deleted from the event log before it could apply them.</summary>
    /// <remarks>The events were truncated or have expired. The value is false once an operator has accepted the loss.</remarks>
    public bool IsIncomplete => Code == ErrorCode.Truncated && !Projection.IsReaction;

    /// <summary>
    /// Whether the projection has been starting, retrying or stalled for longer than <c>ProjectionOptions.OverdueAfter</c> (30 seconds by
    /// default). Use it for alerts.
    /// </summary>
    public bool IsOverdue { get; init; }

    /// <summary>
    /// The order in which the projection receives events from different streams. Default <see cref="ProjectionOrder.ByPartition"/>.
    /// </summary>
    [JsonConverter(typeof(JsonStringEnumConverter<ProjectionOrder>))]
    public ProjectionOrder Order { get; init; } = ProjectionOrder.ByPartition;

    /// <summary>
    /// Whether the projection has applied events from different partitions out of order. If so, rebuilding it may give a different result.
    /// </summary>
    /// <remarks>
    /// This happens when other partitions continue while one is parked. The projection then departs from the book-wide event order.
    /// </remarks>
    public bool HasLeftOrder { get; init; }

    /// <summary>A sentence that explains why the build has its <see cref="Order"/>. Null for reactions, and until it is known.</summary>
    public string? OrderReason { get; init; }

    /// <summary>
    /// Whether the current build has left the order, or lacks the order that its projection declares. Only partition 0 reports it.
    /// </summary>
    /// <remarks>It fails the <c>progress</c> check until you rebuild, or call <see cref="IProjections.AcceptOrderAsync"/>.</remarks>
    public bool IsOutOfOrder { get; init; }

    /// <summary>The <see cref="Error"/>, or else the cause and remedy for <see cref="IsOutOfOrder"/>.</summary>
    internal string? Problem => Error is not null || !IsOutOfOrder ? Error
        : $"The build runs {Order}, so its rows may be wrong. {OrderReason} If the book still has all its events, rebuild it or raise " +
            "its Version. If its rows do not depend on the order, " +
            $"run 'daybook projections accept {Projection.Name} --order' or call IProjections.AcceptOrderAsync.";

    /// <summary>Whether it waits for an operator to turn the book's side effects on. It is then behind, but not stuck.</summary>
    internal bool IsOff { get; init; }

    /// <summary>Whether it runs here only because the partition's owner does not have this version.</summary>
    internal bool IsStandIn { get; init; }

    /// <summary>The end of the journal when this process became its owner. Only the gate of a read model gets it.</summary>
    internal JournalOffset? TakenOverAt { get; init; }

    /// <summary>Whether it has not yet restored what readers saw before the sink lost it. Only the gate gets it.</summary>
    internal bool IsRefilling { get; init; }
}

/// <summary>The state of a projection on one partition.</summary>
public enum ProjectionState
{
    /// <summary>The projection is starting on this partition, and loading its saved progress.</summary>
    Starting,

    /// <summary>The projection is applying events that were recorded before it started.</summary>
    CatchingUp,

    /// <summary>The projection has caught up, and applies new events as they arrive.</summary>
    Running,

    /// <summary>The projection hit an error, and retries automatically after a delay.</summary>
    Retrying,

    /// <summary>
    /// The projection has stopped at a failure, and waits for an operator to retry or skip the failed event. Other projections continue.
    /// </summary>
    /// <remarks>No event is skipped automatically.</remarks>
    Parked,

    /// <summary>
    /// The projection has stopped because another process took over the partition, the partition lost its owner, or the host was stopped.
    /// </summary>
    Stopped,

    /// <summary>An operator has paused the projection in all processes. It handles no events until it is resumed.</summary>
    Paused,
}
