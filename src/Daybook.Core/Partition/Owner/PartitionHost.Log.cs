using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

internal sealed partial class PartitionHost
{
    [LoggerMessage(1001, LogLevel.Information, "Partition {Partition} is owned here in epoch {Epoch}; next offset {Next}")]
    private partial void LogOwned(PartitionId partition, Epoch epoch, JournalOffset next);

    [LoggerMessage(1002, LogLevel.Error, "Partition {Partition} stepped down from epoch {Epoch}")]
    private partial void LogSteppedDown(PartitionId partition, Epoch epoch, Exception failure);

    [LoggerMessage(1360, LogLevel.Warning, "Unused ledgers of partition {Partition} could not be deleted: {Reason}")]
    private partial void LogNotCollected(PartitionId partition, string reason);

    [LoggerMessage(1363, LogLevel.Warning, "Partition {Partition} stops with unfinished transactions, which its next owner completes")]
    private partial void LogUnsettled(PartitionId partition);

    [LoggerMessage(1369, LogLevel.Information, "The journal of partition {Partition} could not be followed, and is tried again: {Reason}")]
    private partial void LogNotFollowed(PartitionId partition, string reason);
}
