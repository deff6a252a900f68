using System.Text.Json.Serialization;

namespace Daybook.Projections;

/// <summary>A snapshot of a projection's status on one partition.</summary>
public sealed record ProjectionStatus
{
    /// <summary>The projection.</summary>
    public required ProjectionId Projection { get; init; }

    /// <summary>
    /// Identifies which copy (build) of the read model this status describes, since a rebuild can create another. Default 1.
    /// </summary>
    /// <remarks>See <see cref="IProjectionWriter.Build"/>.</remarks>
    public int Build { get; init; } = 1;

    /// <summary>
    /// Whether this status describes the copy of the read model that queries use. A rebuild can create another copy. Default true.
    /// </summary>
    public bool IsCurrent { get; init; } = true;

    /// <summary>The partition.</summary>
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

    /// <summary>The projection's progress: the offset of the next record to apply from the partition's event log.</summary>
    /// <remarks>It is 0 until the stored checkpoint has been loaded.</remarks>
    [JsonConverter(typeof(IdentifierConverter))]
    public required JournalOffset Checkpoint { get; init; }

    /// <summary>The current end of the partition's event log: the offset after its last durably stored record.</summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public required JournalOffset Head { get; init; }

    /// <summary>How far the projection is behind: the number of records in the partition's event log that it has not applied yet.</summary>
    public long Lag => Math.Max(0, Head.Value - Checkpoint.Value);

    /// <summary>A description of the current error, or null if there is none.</summary>
    public string? Error { get; init; }

    /// <summary>The code of the error; null when nothing is wrong or the error has none.</summary>
    [JsonConverter(typeof(JsonStringEnumConverter<ErrorCode>))]
    public ErrorCode? Code { get; init; }

    /// <summary>
    /// The failed event at which the projection is parked (stopped). Null if it is not parked, or no single event is the cause.
    /// </summary>
    public RecordedEvent? ParkedAt { get; init; }

    /// <summary>The event that a reaction is retrying, which can be skipped; null when there is none.</summary>
    public RecordedEvent? RetryingAt { get; init; }

    /// <summary>How many attempts in a row have failed; 0 when the last one went well.</summary>
    public int FailedAttempts { get; init; }

    /// <summary>The number of events that are missing from the read model because an operator skipped them.</summary>
    /// <remarks>The count is stored with the checkpoint, and lasts as long as the read model.</remarks>
    public int Skipped { get; init; }

    /// <summary>
    /// The number of this partition's events that a reaction gave up on (dead letters). They are kept until you replay or drop them.
    /// </summary>
    public int DeadLetters { get; init; }

    /// <summary>
    /// Whether the read model lacks events that were deleted (truncated or expired). False once an operator has accepted the loss.
    /// </summary>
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

    /// <summary>Whether it waits for an operator to turn the book's side effects on. It is then behind, but not stuck.</summary>
    internal bool IsOff { get; init; }

    /// <summary>Whether it runs here only because the partition's owner does not have this version.</summary>
    internal bool IsStandIn { get; init; }
}

/// <summary>The state of a projection on one partition.</summary>
public enum ProjectionState
{
    /// <summary>The projection is claiming the partition and reading its checkpoint.</summary>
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
}
