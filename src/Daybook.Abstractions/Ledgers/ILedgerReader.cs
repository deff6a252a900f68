namespace Daybook.Ledgers;

/// <summary>Reads the entries of one ledger (an append-only log). It is thread-safe.</summary>
public interface ILedgerReader
{
    /// <summary>The ledger's id.</summary>
    LedgerId Id { get; }

    /// <summary>The custom bytes that were attached to the ledger when it was created. Empty by default.</summary>
    ReadOnlyMemory<byte> Metadata => default;

    /// <summary>
    /// Whether the ledger is closed, so that nothing more can be appended. <see cref="LastAddConfirmed"/> is then the id of its final
    /// entry.
    /// </summary>
    bool IsClosed { get; }

    /// <summary>The id of the last entry that this reader knows to be durably stored, and can therefore read.</summary>
    EntryId LastAddConfirmed { get; }

    /// <summary>Reads one entry.</summary>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.NoSuchEntry"/> beyond <see cref="LastAddConfirmed"/>, <see cref="ErrorCode.Corrupted"/> for damaged bytes
    /// (never reported as a missing entry), <see cref="ErrorCode.NoSuchLedger"/> after deletion.
    /// </exception>
    ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default);

    /// <summary>Reads the ledger's entries from <paramref name="first"/> to <paramref name="last"/>, inclusive, in order.</summary>
    /// <remarks>Entries are fetched in large blocks.</remarks>
    /// <exception cref="DaybookException">As for <see cref="ReadAsync(EntryId, CancellationToken)"/>.</exception>
    IAsyncEnumerable<LedgerEntry> ReadAsync(EntryId first, EntryId last, CancellationToken cancellationToken = default);

    /// <summary>
    /// Waits until the given entry is available to read, and returns true. Returns false if the ledger is closed without that entry.
    /// </summary>
    /// <returns>True when the entry may be read; false when the ledger closed before it.</returns>
    ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default);
}

/// <summary>One entry read from a ledger (an append-only log): its id and its bytes, which have been checked for corruption.</summary>
/// <param name="Id">The entry's number in its ledger.</param>
/// <param name="Data">The entry's bytes. You can keep them without making a copy.</param>
public readonly record struct LedgerEntry(EntryId Id, ReadOnlyMemory<byte> Data);
