namespace Daybook;

/// <summary>Divides <see cref="DaybookOptions.MemoryBudget"/>. An option that is not at its default is taken as it is.</summary>
internal sealed class MemoryShares
{
    /// <summary>A head with its name, its changes, and a small state.</summary>
    public const int BytesPerHead = 500;

    private const int BytesPerCommand = 40;
    private const int LeastHeads = 256;
    private const int MostDirtyHeads = 32 * 1024;

    /// <param name="options">The options.</param>
    /// <param name="available">The limit of the heap, or else the memory of the machine.</param>
    public MemoryShares(DaybookOptions options, long available)
    {
        var (defaults, budget) = (new DaybookOptions(), options.MemoryBudget ?? available / 5 * 3);
        (Budget, WorkingBytes) = (budget, budget / 10 * 3);
        CommandWindow = (int)Fit(options.CommandWindow, defaults.CommandWindow, budget / 3 / options.Partitions / BytesPerCommand, 1000);
        var rest = budget - Math.Min(budget / 2, (long)CommandWindow * options.Partitions * BytesPerCommand);
        HasOwnCommandFilters = options.CommandFilterBytes != defaults.CommandFilterBytes;
        (FilterBytes, KeyPageBytes) = (rest / 2, Math.Min(rest / 16, 256L << 20));
        var heads = rest / 16 * 7 / options.Partitions / BytesPerHead;
        CachedStates = (int)Fit(options.CachedStates, defaults.CachedStates, heads / 4 * 3, 4 * LeastHeads);
        CachedBytes = options.CachedStates != defaults.CachedStates ? long.MaxValue : Math.Max(heads / 4 * 3, CachedStates) * BytesPerHead;
        DirtyHeads = (int)Math.Clamp(heads / 3, LeastHeads, MostDirtyHeads);

        static long Fit(long value, long standard, long share, long least) => value != standard ? value : Math.Clamp(share, least, value);
    }

    /// <summary>The shares in this process.</summary>
    public static MemoryShares Of(DaybookOptions options) => new(options, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    public long Budget { get; }

    /// <summary>For the grants of the <see cref="MemoryAccount"/>.</summary>
    public long WorkingBytes { get; }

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
}
