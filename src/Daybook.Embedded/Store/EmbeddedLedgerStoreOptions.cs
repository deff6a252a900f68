using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Embedded.Store;

/// <summary>
/// Options for the log files of an <see cref="EmbeddedLedgerStore"/>. Pass them to <see cref="EmbeddedBuilderExtensions.UseEmbedded"/>.
/// </summary>
public sealed record EmbeddedLedgerStoreOptions
{
    /// <summary>Disk space reserved for each log file, in bytes, from 64 KiB to 1 GiB. Default 64 MiB.</summary>
    public int SegmentBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>The maximum log entry size in bytes, up to a quarter of <see cref="SegmentBytes"/>. Default 8 MiB.</summary>
    public int MaxEntryBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>
    /// A full log file is compacted when the fraction of its data still in use falls below this value, from 0 to less than 1. Zero disables
    /// compaction. A file with no data in use is always deleted. Default 0.5.
    /// </summary>
    public double CompactBelow { get; init; } = 0.5;

    /// <summary>
    /// The scheduler that runs reads, background work and continuations. The log is written on a dedicated thread. Default: the thread
    /// pool.
    /// </summary>
    public Scheduler Scheduler { get; init; } = Scheduler.ThreadPool;

    /// <summary>Whether the folder must hold a store already: one that was there a moment ago may have been moved away meanwhile.</summary>
    internal bool MustExist { get; init; }

    internal TimeProvider Time { get; init; } = TimeProvider.System;

    internal ILogger? Logger { get; init; }

    /// <summary>Throws if an option is outside its allowed range.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>, naming the option.</exception>
    public void Validate()
    {
        Check(SegmentBytes is >= 64 * 1024 and <= 1024 * 1024 * 1024, nameof(SegmentBytes), SegmentBytes, "from 64 KiB to 1 GiB");
        Check(MaxEntryBytes >= 1 && MaxEntryBytes <= SegmentBytes / 4, nameof(MaxEntryBytes), MaxEntryBytes,
            "from 1 to a quarter of SegmentBytes");
        Check(CompactBelow is >= 0 and < 1, nameof(CompactBelow), CompactBelow, "from 0 to below 1");
    }

    private static void Check(bool holds, string option, object value, string range)
    {
        if (!holds)
            throw new DaybookException(
                ErrorCode.InvalidArgument, $"{nameof(EmbeddedLedgerStoreOptions)}.{option} is {value}; it must be {range}.");
    }
}
