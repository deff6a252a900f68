using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

internal static partial class StandInLog
{
    [LoggerMessage(1354, LogLevel.Information,
        "{Projection} runs in this process on partition {Partition}, because the owner has another version or another sink")]
    internal static partial void StandsIn(this ILogger logger, string projection, PartitionId partition);

    [LoggerMessage(1355, LogLevel.Warning, "This process cannot run the projections that the book's owner lacks: {Reason}")]
    internal static partial void CannotStandIn(this ILogger logger, string reason);

    [LoggerMessage(1356, LogLevel.Warning, "This process no longer waits for its read models before it reports ready: {Reason}")]
    internal static partial void ReadyTooEarly(this ILogger logger, string reason);
}
