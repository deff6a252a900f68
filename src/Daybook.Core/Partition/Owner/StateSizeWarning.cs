using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>Warns about states that approach or exceed the size of a record, at most once a minute for each of the two; see
/// docs/reference/sizes.md.</summary>
internal sealed partial class StateSizeWarning(PartitionServices services)
{
    private readonly ILogger _logger = services.Logging.CreateLogger(LogCategories.Partitions);
    private readonly ConditionLog _near = new(services.Time);
    private readonly ConditionLog _over = new(services.Time);

    /// <summary>Logs the large state of an output, and clears it.</summary>
    public void Take(PartitionOutput output)
    {
        var (state, limit) = (output.LargeState!, services.Limits.MaxRecordBytes);
        output.LargeState = null;
        if (state.Bytes <= limit && _near.Observe(out _))
            LogNear(_logger, state.Stream, state.Bytes, limit);
        else if (state.Bytes > limit && _over.Observe(out _))
            LogOver(_logger, state.Stream, state.Bytes, limit);
    }

    [LoggerMessage(1242, LogLevel.Warning, "The state of {Stream} takes {Bytes} bytes, and gets no snapshot beyond {Limit}. " +
        "Make it smaller, or raise MaxRecordBytes")]
    private static partial void LogNear(ILogger logger, string stream, int bytes, int limit);

    [LoggerMessage(1243, LogLevel.Warning, "The state of {Stream} gets no snapshot, because it takes {Bytes} bytes and the limit is " +
        "{Limit}. Make it smaller, or raise MaxRecordBytes")]
    private static partial void LogOver(ILogger logger, string stream, int bytes, int limit);
}
