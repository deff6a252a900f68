namespace Daybook.Ledgers;

/// <summary>A view of a ledger's entries. It is thread-safe.</summary>
public interface ILedgerReader
{
    /// <summary>The ledger's id.</summary>
    LedgerId Id { get; }

    /// <summary>The metadata that the ledger was created with. Default: empty.</summary>
    ReadOnlyMemory<byte> Metadata => default;

    /// <summary>True once the ledger is closed: <see cref="LastAddConfirmed"/> is then its last entry, forever.</summary>
    bool IsClosed { get; }

    /// <summary>The id of the last entry that this reader knows to be durably stored, and can therefore read.</summary>
    EntryId LastAddConfirmed { get; }

    /// <summary>Reads one entry.</summary>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.NoSuchEntry"/> beyond <see cref="LastAddConfirmed"/>, <see cref="ErrorCode.Corrupted"/> for damaged bytes
    /// (never reported as a missing entry, S5), <see cref="ErrorCode.NoSuchLedger"/> after deletion.
    /// </exception>
    ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default);

    /// <summary>Reads entries in order, both ends included, in large blocks.</summary>
    /// <exception cref="DaybookException">As for <see cref="ReadAsync(EntryId, CancellationToken)"/>.</exception>
    IAsyncEnumerable<LedgerEntry> ReadAsync(EntryId first, EntryId last, CancellationToken cancellationToken = default);

    /// <summary>
    /// Waits until the given entry is available to read, and returns true. Returns false if the ledger is closed without that entry.
    /// </summary>
    /// <returns>True when the entry may be read; false when the ledger closed before it.</returns>
    ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default);
}

/// <summary>A ledger entry that has been read and verified.</summary>
/// <param name="Id">The entry's number in its ledger.</param>
/// <param name="Data">The entry's bytes. They stay valid as long as they are referenced.</param>
public readonly record struct LedgerEntry(EntryId Id, ReadOnlyMemory<byte> Data);
