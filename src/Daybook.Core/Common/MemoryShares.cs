namespace Daybook;

/// <summary>Divides <see cref="DaybookOptions.MemoryBudget"/>. The shares that depend on how many partitions the process has are in
/// <see cref="PartitionShares"/>.</summary>
/// <param name="options">The options.</param>
/// <param name="available">The limit of the heap, or else the memory of the machine.</param>
/// <param name="features">What the book uses. The shares of other features go to the caches.</param>
internal sealed class MemoryShares(DaybookOptions options, long available, MemoryFeatures features = default)
{
    /// <summary>A head with its name, its changes, and a small state.</summary>
    public const int BytesPerHead = 500;

    public long Budget { get; } = options.MemoryBudget ?? available / 5 * 3;

    /// <summary>For the grants of the <see cref="MemoryAccount"/>.</summary>
    public long WorkingBytes => Budget / 10 * 3;

    /// <summary>Whether the filters of command ids come on top of <see cref="PartitionShares.FilterBytes"/>, because the user has sized
    /// them.</summary>
    public bool HasOwnCommandFilters { get; } = options.CommandFilterBytes != new DaybookOptions().CommandFilterBytes;

    /// <summary>For the keys of data subjects.</summary>
    public int KeyBytes => (int)Math.Clamp(Percent(6), 4 << 20, 28 << 20);

    /// <summary>For the memory tier, unless the user has sized it.</summary>
    public int TierBytes => (int)Math.Clamp(Percent(5), 1 << 20, 64 << 20);

    /// <summary>How far one read of a stream reads ahead.</summary>
    public int ReadAheadBytes => (int)Math.Clamp(Budget / 256, 256 << 10, 8 << 20);

    /// <summary>The shares in this process.</summary>
    public static MemoryShares Of(DaybookOptions options, MemoryFeatures features = default) =>
        new(options, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, features);

    /// <summary>The shares while the process has a number of partitions. In an open book, that number changes, so ask its
    /// <c>ProcessMemory</c> each time.</summary>
    public PartitionShares For(int partitions) => new(this, options, features, partitions);

    public long Percent(int percent) => Budget / 100 * percent;
}

/// <summary>Which of the features with a share of memory a book uses.</summary>
internal readonly record struct MemoryFeatures(bool Timers, bool Keys, bool Tiers);
