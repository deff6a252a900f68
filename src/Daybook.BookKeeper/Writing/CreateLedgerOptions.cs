namespace Daybook.BookKeeper;

/// <summary>
/// Options for creating a ledger (an append-only log). With the defaults, it is stored on three bookies (storage servers) and survives the
/// loss of one.
/// </summary>
public sealed record CreateLedgerOptions
{
    /// <summary>The number of bookies (storage servers) that the entries are spread across. Default 3.</summary>
    public int Ensemble { get; init; } = 3;

    /// <summary>The number of bookies (storage servers) that each entry is written to, at most <see cref="Ensemble"/>. Default 3.</summary>
    public int WriteQuorum { get; init; } = 3;

    /// <summary>
    /// The number of bookies (storage servers) that must store an entry before the write succeeds, at most <see cref="WriteQuorum"/>.
    /// Default 2.
    /// </summary>
    public int AckQuorum { get; init; } = 2;

    /// <summary>The checksum that detects corrupt entries. Default <see cref="DigestType.Crc32C"/>.</summary>
    public DigestType Digest { get; init; } = DigestType.Crc32C;

    /// <summary>
    /// The password for writing, recovering and reading the ledger. BookKeeper stores it in the metadata as plain text. Default: none.
    /// </summary>
    public ReadOnlyMemory<byte> Password { get; init; }

    /// <summary>Application-defined values to store in the ledger's metadata. Default: none.</summary>
    public IReadOnlyDictionary<string, ReadOnlyMemory<byte>> CustomMetadata { get; init; } = new Dictionary<string, ReadOnlyMemory<byte>>();

    /// <summary>The ledger's id. Default null: the cluster assigns one.</summary>
    public LedgerId? Ledger { get; init; }

    /// <summary>Whether the time of creation is stored in the metadata. Default false, as in BookKeeper.</summary>
    public bool StoreCreationTime { get; init; }
}
