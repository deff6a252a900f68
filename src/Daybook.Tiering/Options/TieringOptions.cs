using Daybook.Files;
using Daybook.Scheduling;
using Daybook.Tiering.Copies;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Tiering;

/// <summary>Which tiers a <see cref="TieredLedgerStore"/> has, and when ledgers move. A book takes them by
/// <see cref="TieringBuilderExtensions.WithTiers"/>.</summary>
public sealed record TieringOptions
{
    /// <summary>Where closed ledgers go. Required.</summary>
    public required IUnderStore UnderStore { get; init; }

    /// <summary>How long a ledger stays in its own store after it was copied. Default 1 d.</summary>
    public TimeSpan OffloadAfter { get; init; } = TimeSpan.FromDays(1);

    /// <summary>How long the background waits before it looks for ledgers again.</summary>
    internal TimeSpan OffloadEvery { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How much memory the ledgers that moved may take, in bytes; at least 1 MiB. Default 64 MiB.</summary>
    public long MemoryBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>A folder on a fast disk, of this process alone. It keeps what was read from the under-store. Default null:
    /// there is none.</summary>
    public string? DiskFolder { get; init; }

    /// <summary>How much that folder may hold, in bytes; at least 64 MiB. Default 10 GiB.</summary>
    public long DiskBytes { get; init; } = 10L * 1024 * 1024 * 1024;

    /// <summary>The files of the disk tier. Default null: those of this machine.</summary>
    public IFileSystem? Files { get; init; }

    /// <summary>The threads that the tiers run on. Default: the thread pool.</summary>
    public Scheduler Scheduler { get; init; } = Scheduler.ThreadPool;

    /// <summary>The clock. Default: that of the system.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Where to log. Default: nowhere.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>The other processes that cache objects of the under-store; null for none.</summary>
    internal ICachePeers? Peers { get; init; }

    internal int MemoryPages => (int)Math.Min(MemoryBytes / PageIndex.PageBytes, int.MaxValue / 2);

    internal int DiskObjects => (int)Math.Min(DiskBytes / PageIndex.ObjectBytes, int.MaxValue / 2);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>.</exception>
    internal void Validate()
    {
        AtLeast(nameof(MemoryBytes), MemoryBytes, 1024 * 1024);
        AtLeast(nameof(DiskBytes), DiskBytes, 64 * 1024 * 1024);
        AtLeast(nameof(OffloadAfter), OffloadAfter.Ticks, 0);
    }

    private static void AtLeast(string option, long value, long least)
    {
        if (value < least)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The option {nameof(TieringOptions)}.{option} is {value}; the minimum is {least}.");
    }
}
