using Daybook.Files;
using Daybook.Scheduling;
using Daybook.Tiering.Copies;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Tiering;

/// <summary>
/// Options for how a <see cref="TieredLedgerStore"/> moves older events to cheaper storage and caches them. For a book, set them with
/// <see cref="TieringBuilderExtensions.WithTiers"/>.
/// </summary>
public sealed record TieringOptions
{
    /// <summary>The cheaper storage, such as a folder or an S3 bucket, that older events are moved to. Required.</summary>
    public required IUnderStore UnderStore { get; init; }

    /// <summary>How long events stay in the primary store after they are copied to cheaper storage. Default 1 d.</summary>
    public TimeSpan OffloadAfter { get; init; } = TimeSpan.FromDays(1);

    /// <summary>How long the background waits before it looks for ledgers again.</summary>
    internal TimeSpan OffloadEvery { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The cache for archived events, in bytes; at least 1 MiB. Default 64 MiB. A small memory budget lowers it.</summary>
    public long MemoryBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>
    /// A folder on a fast disk that caches data read from the cheaper storage (<c>UnderStore</c>). Each process needs its own. Default
    /// null: no disk cache.
    /// </summary>
    public string? DiskFolder { get; init; }

    /// <summary>The size of the disk cache, in bytes; at least 64 MiB. Default 10 GiB.</summary>
    public long DiskBytes { get; init; } = 10L * 1024 * 1024 * 1024;

    /// <summary>The file system of the disk cache. Default null: the local file system.</summary>
    public IFileSystem? Files { get; init; }

    /// <summary>The scheduler for background work. Default: the thread pool.</summary>
    public Scheduler Scheduler { get; init; } = Scheduler.ThreadPool;

    /// <summary>The time provider. Default: the system clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The logger. Default: no logging.</summary>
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
