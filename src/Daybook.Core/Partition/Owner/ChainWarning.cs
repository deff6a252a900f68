using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>Warns long before a book has more ledgers than a backup or a store can list; see docs/reference/sizes.md.</summary>
internal static partial class ChainWarning
{
    private const long ManyLedgers = 2_000_000;

    /// <summary>An owner knows only its own journal, so it assumes that the others are as long.</summary>
    public static void LogIfLong(ILogger logger, PartitionId partition, int partitions, long? length)
    {
        if (length is { } ledgers && ledgers * partitions >= ManyLedgers)
            LogManyLedgers(logger, partition, ledgers);
    }

    [LoggerMessage(1010, LogLevel.Warning, "Partition {Partition} has {Ledgers} ledgers, and a book can have about four million. " +
        "Truncate it, or run 'daybook repartition', which merges small ledgers")]
    private static partial void LogManyLedgers(ILogger logger, PartitionId partition, long ledgers);
}
