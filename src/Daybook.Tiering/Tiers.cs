namespace Daybook.Tiering;

/// <summary>The tiers of a book, chosen in <see cref="TieringBuilderExtensions.WithTiers"/>.</summary>
public sealed class Tiers
{
    private TieringOptions? _options;
    private long? _memory;
    private (string Folder, long Bytes)? _disk;

    /// <summary>The size of the memory tier; null if the application has not chosen one.</summary>
    internal long? ChosenMemory => _memory;

    /// <summary>How much memory the ledgers that moved may take. Default: 5 % of the book's memory budget, and at most 64 MiB.</summary>
    /// <param name="size">Such as <c>512 MiB</c>; at least 1 MiB.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is no size.</exception>
    public Tiers Memory(string size)
    {
        _memory = ByteSize.Parse(size, "the memory tier");
        return this;
    }

    /// <summary>Keeps what was read from the under-store on a local disk. Without it, that is read again when it has left memory.</summary>
    /// <param name="folder">A folder of this process alone; a relative one is taken from the directory that is current now.
    /// What it holds may be deleted at any time.</param>
    /// <param name="size">How much it may hold, such as <c>20 GiB</c>; at least 64 MiB.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is no size.</exception>
    public Tiers Disk(string folder, string size)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        _disk = (Path.GetFullPath(folder), ByteSize.Parse(size, "the disk tier"));
        return this;
    }

    /// <summary>Chooses where closed ledgers go. They are copied there soon after they are closed.</summary>
    /// <param name="under">The under-store. All processes of the book must reach the same.</param>
    /// <param name="after">How long a ledger stays in its own store after that; null for one day.</param>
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
