namespace Daybook.Tiering;

/// <summary>
/// Configures where older events are moved to and how they are cached, in <see cref="TieringBuilderExtensions.WithTiers"/>.
/// </summary>
public sealed class Tiers
{
    private TieringOptions? _options;
    private long? _memory;
    private (string Folder, long Bytes)? _disk;

    /// <summary>The size of the memory tier; null if the application has not chosen one.</summary>
    internal long? ChosenMemory => _memory;

    /// <summary>
    /// Sets the size of the memory cache for events that were moved to cheaper storage. Default: 5% of the book's memory budget, and at
    /// most 64 MiB.
    /// </summary>
    /// <param name="size">Such as <c>512 MiB</c>; at least 1 MiB.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the size cannot be parsed.</exception>
    public Tiers Memory(string size)
    {
        _memory = ByteSize.Parse(size, "the memory tier");
        return this;
    }

    /// <summary>
    /// Adds a local disk cache for events that were moved to cheaper storage. Without this cache, data evicted from memory is fetched
    /// again.
    /// </summary>
    /// <param name="folder">
    /// A folder that only this process uses. A relative path is resolved against the current directory during this call. Its content may be
    /// deleted at any time.
    /// </param>
    /// <param name="size">How much it may hold, such as <c>20 GiB</c>; at least 64 MiB.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the size cannot be parsed.</exception>
    public Tiers Disk(string folder, string size)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        _disk = (Path.GetFullPath(folder), ByteSize.Parse(size, "the disk tier"));
        return this;
    }

    /// <summary>Sets the cheaper storage, such as a folder or an S3 bucket, that older events are moved to.</summary>
    /// <remarks>Each ledger is copied there soon after it closes.</remarks>
    /// <param name="under">The under-store, which all processes of the book must share.</param>
    /// <param name="after">How long a ledger stays in the primary store after it is copied, or null for one day.</param>
    public Tiers Offload(IUnderStore under, TimeSpan? after = null)
    {
        ArgumentNullException.ThrowIfNull(under);
        _options = new TieringOptions { UnderStore = under };
        if (after is { } time)
            _options = _options with { OffloadAfter = time };
        return this;
    }

    /// <summary>Looks for ledgers to move more often, for simulations, which last seconds.</summary>
    internal Tiers Every(TimeSpan pause)
    {
        _options = _options! with { OffloadEvery = pause };
        return this;
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: something is missing or out of its range.</exception>
    internal TieringOptions ToOptions()
    {
        var options = _options
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                "No under-store was chosen for the tiers; call Offload(Under.Folder(folder)).");
        options = options with { MemoryBytes = _memory ?? options.MemoryBytes };
        if (_disk is var (folder, bytes))
            options = options with { DiskFolder = folder, DiskBytes = bytes };
        options.Validate();
        return options;
    }
}
