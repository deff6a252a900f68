using Daybook.BookKeeper.Metadata;

namespace Daybook.BookKeeper;

/// <summary>The metadata of a ledger at one moment.</summary>
public sealed record LedgerDescription
{
    /// <summary>The ledger's id.</summary>
    public required LedgerId Ledger { get; init; }

    /// <summary>The number of bookies (storage servers) that the ledger's entries are spread across.</summary>
    public required int Ensemble { get; init; }

    /// <summary>The number of bookies (storage servers) that each entry is written to.</summary>
    public required int WriteQuorum { get; init; }

    /// <summary>The number of bookies (storage servers) that must store an entry before the write succeeds.</summary>
    public required int AckQuorum { get; init; }

    /// <summary>
    /// The checksum algorithm that protects the ledger's entries. Null if the ledger uses BookKeeper's old metadata format (version 1),
    /// which does not record it.
    /// </summary>
    public required DigestType? Digest { get; init; }

    /// <summary>Whether the ledger is closed. The last entry of a closed ledger never changes.</summary>
    public required bool IsClosed { get; init; }

    /// <summary>
    /// Whether a client has started, but not finished, closing the ledger in place of its writer, usually because the writer crashed.
    /// </summary>
    /// <remarks>BookKeeper calls this recovery. It may still be running, or may have failed.</remarks>
    public required bool IsInRecovery { get; init; }

    /// <summary>The id of the last entry, or <see cref="EntryId.None"/> if the ledger is empty or not closed.</summary>
    public required EntryId LastEntry { get; init; }

    /// <summary>The total size of the entries in bytes, or 0 if the ledger is not closed.</summary>
    public required long Length { get; init; }

    /// <summary>Which bookies (storage servers) hold each range of the ledger's entries, in entry order.</summary>
    public required IReadOnlyList<LedgerFragment> Fragments { get; init; }

    /// <summary>The application-defined metadata that the ledger was created with.</summary>
    public required IReadOnlyDictionary<string, ReadOnlyMemory<byte>> CustomMetadata { get; init; }

    internal static LedgerDescription Of(LedgerMetadata metadata) => new()
    {
        Ledger = metadata.Ledger,
        Ensemble = metadata.Sizes.Ensemble,
        WriteQuorum = metadata.Sizes.Write,
        AckQuorum = metadata.Sizes.Ack,
        Digest = metadata.Digest,
        IsClosed = metadata.State == LedgerState.Closed,
        IsInRecovery = metadata.State == LedgerState.InRecovery,
        LastEntry = metadata.LastEntry,
        Length = metadata.Length,
        Fragments = [.. metadata.Segments.Select(segment => new LedgerFragment(segment.First, segment.Bookies))],
        CustomMetadata = metadata.Custom,
    };
}

/// <summary>A range of consecutive ledger entries that are stored on the same set of bookies (storage servers).</summary>
/// <param name="First">The id of the first entry in this range of a ledger's entries. The range ends where the next one begins.</param>
/// <param name="Bookies">
/// The bookies (storage servers) that hold this range of a ledger's entries, in the order that BookKeeper lists them.
/// </param>
public sealed record LedgerFragment(EntryId First, IReadOnlyList<BookieId> Bookies);
