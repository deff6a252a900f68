using Daybook.Core.Log;
using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>Logs that the recovery points of a partition fail, and that they work again.</summary>
internal sealed partial class RecoveryPointLog(PartitionId id, PartitionServices services)
{
    private readonly ILogger _logger = services.Logging.CreateLogger(LogCategories.Partitions);
    private readonly ConditionLog _failures = new(services.Time);
    private volatile RecoveryPoint? _atFailure;

    public void NotRead(Exception why) => LogRecoveryPointFailed(id, why);

    public void NotTaken(PartitionOwner? owner, DaybookException why)
    {
        _atFailure = owner?.Journal.Manifest.RecoveryPoint;
        if (_failures.Observe(out _))
            LogRecoveryPointFailed(id, why);
    }

    public void Tick(PartitionOwner owner)
    {
        if (_failures.IsActive && owner.Journal.Manifest.RecoveryPoint != _atFailure && _failures.End(out _))
            LogRecoveryPointTaken(id);
    }

    [LoggerMessage(1003, LogLevel.Warning, "A recovery point of partition {Partition} could not be taken or read")]
    private partial void LogRecoveryPointFailed(PartitionId partition, Exception failure);

    [LoggerMessage(1023, LogLevel.Information, "Recovery points of partition {Partition} are taken again")]
    private partial void LogRecoveryPointTaken(PartitionId partition);
}
