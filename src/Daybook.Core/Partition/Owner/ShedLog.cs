using Daybook.Core.Common;
using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>Counts the commands that are shed because they have waited too long, and warns about them at most once a minute.</summary>
internal sealed partial class ShedLog(ILogger logger, TimeProvider time)
{
    private static readonly SafeMeter s_meter = new(BookTelemetry.Name);

    private static readonly SafeInstrument<long> s_shed =
        s_meter.CreateCounter<long>("daybook.command.shed", null, "Commands that were not executed because they had waited too long.");

    private readonly ConditionLog _condition = new(time);

    /// <param name="partition">What the command has waited for.</param>
    /// <param name="isOverloaded">Whether it is known to respond, and to have too much load.</param>
    /// <returns>The error for the caller.</returns>
    public DaybookException Shed(PartitionId partition, bool isOverloaded = false)
    {
        s_shed.Record(1, KeyValuePair.Create("daybook.partition", (object?)partition.Value));
        if (_condition.Observe(out var episode))
            LogShed(logger, partition, episode.Count);
        return isOverloaded ? PartitionErrors.Backlogged(partition) : PartitionErrors.WaitedTooLong(partition);
    }

    [LoggerMessage(1375, LogLevel.Warning, "Commands wait too long for partition {Partition}; {Count} were shed so far")]
    private static partial void LogShed(ILogger logger, PartitionId partition, long count);
}
