using Microsoft.Extensions.Logging;

namespace Daybook.Core.Upgrade;

internal static partial class UpgradeLog
{
    [LoggerMessage(1250, LogLevel.Information,
        "The book is at level {Level}, so you can still roll Daybook back. Run 'daybook upgrade finalize' to raise it to {Newest}")]
    public static partial void BelowNewestLevel(this ILogger logger, Version level, Version newest);

    [LoggerMessage(1256, LogLevel.Warning, "The book has stayed at level {Level}. Run 'daybook upgrade finalize' to raise it to {Newest}")]
    public static partial void StayedBelowNewestLevel(this ILogger logger, Version level, Version newest);

    [LoggerMessage(1251, LogLevel.Information, "The book is now at level {Level}; older releases cannot open it")]
    public static partial void LevelRaised(this ILogger logger, Version level);

    [LoggerMessage(1257, LogLevel.Information,
        "The book has migrated from level {Former} to {Level}. To return to a release before {Level}, restore a backup from before now")]
    public static partial void Migrated(this ILogger logger, Version former, Version level);

    [LoggerMessage(1252, LogLevel.Information, "The level of the book could not be read or raised; retrying: {Reason}")]
    public static partial void LevelNotChecked(this ILogger logger, string reason);

    [LoggerMessage(1253, LogLevel.Information, "Partition {Partition} has started the upgrade step '{Step}'")]
    public static partial void StepStarted(this ILogger logger, PartitionId partition, string step);

    [LoggerMessage(1254, LogLevel.Information, "Partition {Partition} has finished the upgrade step '{Step}' in {Duration}")]
    public static partial void StepFinished(this ILogger logger, PartitionId partition, string step, TimeSpan duration);

    [LoggerMessage(1255, LogLevel.Information, "Partition {Partition} has indexed its command ids back to offset {Offset}")]
    public static partial void IndexedBackTo(this ILogger logger, PartitionId partition, JournalOffset offset);

    [LoggerMessage(1310, LogLevel.Error, "Timers that partition {Partition} set before offset {Offset} are lost, if any were pending")]
    public static partial void TimersLost(this ILogger logger, PartitionId partition, JournalOffset offset);

    [LoggerMessage(1311, LogLevel.Information, "{Count} timers of partition {Partition} were adopted from the read models")]
    public static partial void TimersAdopted(this ILogger logger, int count, PartitionId partition);

    [LoggerMessage(1349, LogLevel.Warning,
        "Read models that 0.1.0 built after events were deleted may be incomplete. Compare them with the aggregates")]
    public static partial void UnknownCompleteness(this ILogger logger);
}
