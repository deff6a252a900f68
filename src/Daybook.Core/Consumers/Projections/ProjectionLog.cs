using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

internal static partial class ProjectionLog
{
    internal static void StateChanged(this ILogger logger, string projection, PartitionId partition, ProjectionState state,
        JournalOffset checkpoint, string? reason, Exception? error)
    {
        if (state is ProjectionState.Stopped && error is DaybookException { Code: ErrorCode.OtherBook })
            logger.Refused(projection, partition, reason);
        else if (state is ProjectionState.Parked)
            logger.Parked(projection, partition, checkpoint, reason, error);
        else if (state is ProjectionState.Retrying)
            logger.Retrying(projection, partition, checkpoint, reason);
        else if (reason is null)
            logger.Became(projection, partition, state, checkpoint);
        else
            logger.Became(projection, partition, state, checkpoint, reason);
    }

    [LoggerMessage(1101, LogLevel.Error, "{Projection} on partition {Partition} is parked at offset {Checkpoint}: {Reason}")]
    private static partial void Parked(this ILogger logger, string projection, PartitionId partition, JournalOffset checkpoint,
        string? reason, Exception? error);

    [LoggerMessage(1102, LogLevel.Warning, "{Projection} on partition {Partition} is retrying from offset {Checkpoint}: {Reason}")]
    private static partial void Retrying(this ILogger logger, string projection, PartitionId partition, JournalOffset checkpoint,
        string? reason);

    [LoggerMessage(1103, LogLevel.Error,
        "{Projection} on partition {Partition} did not stop within {Seconds} s, because its code does not return. It was abandoned; make " +
        "sure that its code observes the cancellation token")]
    internal static partial void LeftBehind(this ILogger logger, string projection, PartitionId partition, double seconds);

    [LoggerMessage(1104, LogLevel.Error, "{Projection} on partition {Partition} is stopped: {Reason}")]
    private static partial void Refused(this ILogger logger, string projection, PartitionId partition, string? reason);

    [LoggerMessage(1116, LogLevel.Warning,
        "{Projection} receives events of type '{Type}' undecoded, because the type is not registered; the first is at {Position}")]
    internal static partial void Undecoded(this ILogger logger, string projection, string type, Position position);

    [LoggerMessage(1540, LogLevel.Information,
        "'{Consumer}' gets EventRedacted, because it takes every event and its code cannot be read completely. To decide that yourself, " +
        "add [ReceivesEngineEvents(typeof(EventRedacted))] to it, or [ReceivesEngineEvents] for none")]
    internal static partial void MayHandleRedactions(this ILogger logger, string consumer);

    [LoggerMessage(1340, LogLevel.Warning,
        "The sink has lost commits of {Projection} on partition {Partition}, which goes back from offset {From} to {To}")]
    internal static partial void RolledBack(this ILogger logger, string projection, PartitionId partition, JournalOffset from,
        JournalOffset to);

    [LoggerMessage(1354, LogLevel.Information,
        "{Projection} runs in this process on partition {Partition}, because the owner has another version or another sink")]
    internal static partial void StandsIn(this ILogger logger, string projection, PartitionId partition);

    [LoggerMessage(1355, LogLevel.Warning, "This process cannot run the projections that the book's owner lacks: {Reason}")]
    internal static partial void CannotStandIn(this ILogger logger, string reason);

    [LoggerMessage(1356, LogLevel.Warning, "This process no longer waits for its read models before it reports ready: {Reason}")]
    internal static partial void ReadyTooEarly(this ILogger logger, string reason);

    /// <summary>It is found in the IL, which differs between builds, so it never fails a start.</summary>
    [LoggerMessage(1831, LogLevel.Warning, "{Projection} does not index '{Property}', because it may depend on more than its document. " +
        "Queries compute it in the process. If it depends only on the document, mark it with [DerivedValue]")]
    internal static partial void NotIndexed(this ILogger logger, string projection, string property);

    [LoggerMessage(1105, LogLevel.Information, "{Projection} on partition {Partition} is {State} at offset {Checkpoint}")]
    private static partial void Became(this ILogger logger, string projection, PartitionId partition, ProjectionState state,
        JournalOffset checkpoint);

    [LoggerMessage(1106, LogLevel.Information, "{Projection} on partition {Partition} is {State} at offset {Checkpoint}: {Reason}")]
    private static partial void Became(this ILogger logger, string projection, PartitionId partition, ProjectionState state,
        JournalOffset checkpoint, string reason);
}
