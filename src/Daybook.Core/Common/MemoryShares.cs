namespace Daybook;

/// <summary>Divides <see cref="DaybookOptions.MemoryBudget"/>. An option that is not at its default is taken as it is.</summary>
internal sealed class MemoryShares
{
    /// <summary>A head with its name, its changes, and a small state.</summary>
    public const int BytesPerHead = 500;

    /// <summary>A command in the window, its hash table and the directory of ids, with room for the run that is being built.</summary>
    public const int BytesPerCommand = 80;

    /// <summary>A command that waits for the index, or its copy for building a run.</summary>
    private const int BytesPerWaitingCommand = 40;

    private const int LeastHeads = 256;
    private const int MostDirtyHeads = 32 * 1024;

    private readonly int _partitions;

    /// <param name="options">The options.</param>
    /// <param name="available">The limit of the heap, or else the memory of the machine.</param>
    /// <param name="features">What the book uses. The shares of other features go to the caches.</param>
    public MemoryShares(DaybookOptions options, long available, MemoryFeatures features = default)
    {
        var defaults = new DaybookOptions();
        (Budget, _partitions) = (options.MemoryBudget ?? available / 5 * 3, options.Partitions);
        // A program with a shorter retention may rely on the window to recognize retries, so it gets a larger one.
        var commands = options.CommandRetention < defaults.CommandRetention
            ? Budget / 3 / _partitions / BytesPerWaitingCommand
            : EachPartition(20) / BytesPerCommand;
        CommandWindow = (int)Fit(options.CommandWindow, defaults.CommandWindow, commands, 1000);
        CopiesCommands = (long)CommandWindow * (BytesPerCommand + BytesPerWaitingCommand) <= EachPartition(20);
        WindowBytes = (long)CommandWindow * (BytesPerCommand + (CopiesCommands ? BytesPerWaitingCommand : 0));
        var reserved = WorkingBytes + (features.Keys ? KeyBytes : 0) + (features.Tiers ? TierBytes : 0)
            + (_partitions * (WindowBytes + FreshBytes + UnwrittenBytes + (features.Timers ? TimerBytes : 0)));
        var rest = Math.Max(Budget - reserved, Percent(20));
        HasOwnCommandFilters = options.CommandFilterBytes != defaults.CommandFilterBytes;
        (FilterBytes, KeyPageBytes) = (rest / 16 * 7, Math.Min(rest / 16, 256L << 20));
        var heads = rest / 2 / _partitions / BytesPerHead;
        CachedStates = (int)Fit(options.CachedStates, defaults.CachedStates, heads / 4 * 3, 4 * LeastHeads);
        CachedBytes = options.CachedStates != defaults.CachedStates ? long.MaxValue : Math.Max(heads / 4 * 3, CachedStates) * BytesPerHead;
        DirtyHeads = (int)Math.Clamp(heads / 3, LeastHeads, MostDirtyHeads);

        static long Fit(long value, long standard, long share, long least) => value != standard ? value : Math.Clamp(share, least, value);
    }

    /// <summary>The shares in this process.</summary>
    public static MemoryShares Of(DaybookOptions options, MemoryFeatures features = default) =>
        new(options, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, features);

    public long Budget { get; }

    /// <summary>For the grants of the <see cref="MemoryAccount"/>.</summary>
    public long WorkingBytes => Budget / 10 * 3;

    /// <summary>For each partition.</summary>
    public int CommandWindow { get; }

    /// <inheritdoc cref="CommandWindow"/>
    public int CachedStates { get; }

    /// <inheritdoc cref="CommandWindow"/>
    public long CachedBytes { get; }

    /// <inheritdoc cref="CommandWindow"/>
    public int DirtyHeads { get; }

    /// <summary>For the filters of both indexes. Time-ordered ids need none, which leaves all of it to the streams.</summary>
    public long FilterBytes { get; }

    /// <summary>Whether the filters of command ids come on top of <see cref="FilterBytes"/>, because the user has sized them.</summary>
    public bool HasOwnCommandFilters { get; }

    public long KeyPageBytes { get; }

    /// <inheritdoc cref="CommandWindow"/>
    public long WindowBytes { get; }

    /// <summary>Whether a busy partition has room to keep a copy of its commands for the index, instead of reading them back.</summary>
    public bool CopiesCommands { get; }

    /// <summary>By how many commands a window may grow while its index lags. Commands fail beyond that, so it is generous.</summary>
    public long IndexLag => Math.Max(EachPartition(20) / BytesPerWaitingCommand, 100_000);

    /// <summary>For the entries that a partition keeps for readers at the end of its journal.</summary>
    public int FreshBytes => (int)Math.Clamp(EachPartition(4), 256 << 10, 4 << 20);

    /// <summary>For the entries of a partition that are not durable yet.</summary>
    public int UnwrittenBytes => (int)Math.Clamp(EachPartition(4), 512 << 10, 32 << 20);

    /// <summary>For the due timers of a partition.</summary>
    public int TimerBytes => (int)Math.Clamp(EachPartition(6), 128 << 10, 16 << 20);

    /// <summary>For the keys of data subjects.</summary>
    public int KeyBytes => (int)Math.Clamp(Percent(6), 4 << 20, 28 << 20);

    /// <summary>For the memory tier, unless the user has sized it.</summary>
    public int TierBytes => (int)Math.Clamp(Percent(5), 1 << 20, 64 << 20);

    /// <summary>How far one read of a stream reads ahead.</summary>
    public int ReadAheadBytes => (int)Math.Clamp(Budget / 256, 256 << 10, 8 << 20);

    /// <summary>How many states a partition loads from its journal at a time. Each load holds at least one entry.</summary>
    public int LoadsAtOnce => (int)Math.Clamp(EachPartition(100) >> 19, 16, 4096);

    private long Percent(int percent) => Budget / 100 * percent;

    private long EachPartition(int percent) => Percent(percent) / _partitions;
}

/// <summary>Which of the features with a share of memory a book uses.</summary>
internal readonly record struct MemoryFeatures(bool Timers, bool Keys, bool Tiers);
