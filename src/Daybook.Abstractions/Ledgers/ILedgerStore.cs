namespace Daybook.Ledgers;

/// <summary>Stores ledgers: the append-only logs that hold a book's events. Storage providers implement it.</summary>
/// <remarks>
/// A ledger has one writer, and entries numbered from 0. It is closed permanently by its writer or by recovery. The semantics are those of
/// Apache BookKeeper; every provider passes the same compliance suite (<c>Daybook.Testing</c>). An append that fails with
/// <see cref="InDoubtException"/> or <see cref="ErrorCode.StoreFailed"/> may have been written. Only recovering the ledger settles that,
/// permanently. The same holds for an append in flight that fails with <see cref="ErrorCode.LedgerFenced"/>, immediately or later. After
/// any failed append, all of the writer's pending and later appends fail too.
/// </remarks>
public interface ILedgerStore
{
    /// <summary>The maximum size of one ledger entry, in bytes.</summary>
    int MaxEntryBytes { get; }

    /// <summary>Whether appends become durable in the order in which they were made, even across different ledgers.</summary>
    /// <remarks>
    /// If true, an entry is durable only if every entry whose append call returned earlier without failing, in any ledger of the store, is
    /// durable too. Such a store synchronously fails an append to a ledger that was fenced, closed or deleted through this instance. Once
    /// an accepted append is lost, to a failure or a fence from another process, no existing writer can append or close. Before it creates
    /// new writers, the store must wait until those that lost appends are disposed. The engine relies on this order for transaction votes
    /// (see <c>docs/internals/transactions.md</c>). It never weakens an acknowledgement.
    /// </remarks>
    bool OrdersAcrossLedgers { get; }

    /// <summary>Creates an open ledger and returns its writer.</summary>
    /// <remarks>A failed call leaves no ledger whose id is known to any caller.</remarks>
    /// <param name="metadata">Immutable metadata to store with the ledger, at most 1,024 bytes. The store copies it.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.TooLarge"/> for metadata beyond the limit.</exception>
    ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default);

    /// <summary>
    /// Creates a ledger with the given id and returns its writer. Daybook calls it to restore a book or move it to another store.
    /// </summary>
    /// <remarks>
    /// The ledger keeps the id that it had in the other store. The ids must ascend from call to call, and all ledgers that are created
    /// later get higher ids.
    /// </remarks>
    /// <param name="ledger">The id.</param>
    /// <param name="metadata">As for <see cref="CreateAsync(ReadOnlyMemory{byte}, CancellationToken)"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a ledger of this store may have had the id before; or
    /// the store cannot do this, which is the default.</exception>
    ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        throw new DaybookException(ErrorCode.InvalidArgument,
            $"A book cannot be restored into '{GetType().Name}' or promoted to it, which cannot create ledgers with specified ids.");

    /// <summary>Opens a ledger for reading. If the ledger is still being written, its writer can keep appending.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchLedger"/>.</exception>
    ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default);

    /// <summary>
    /// Closes a ledger whose writer may have crashed, and opens it for reading. Every acknowledged entry is kept, and the old writer can no
    /// longer append.
    /// </summary>
    /// <remarks>
    /// Afterwards no append of the old writer is ever acknowledged, every acknowledged entry is in it, and the last
    /// entry never changes. Recovering a closed ledger changes nothing. Concurrent recoveries agree.
    /// </remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchLedger"/>; or too few replicas answered, the ledger is then not closed
    /// and recovery may be tried again.</exception>
    ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default);

    /// <summary>Deletes a ledger, if it exists. Its storage space is freed later.</summary>
    /// <remarks>
    /// Deleting one that does not exist is a no-op. A writer that still has it gets an error on its next append, even after a restart.
    /// </remarks>
    ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default);

    /// <summary>Whether ledgers can be listed and opened without network access.</summary>
    /// <remarks>If true, a book checks them against its manifests each time it opens; otherwise only when it finds no manifest.</remarks>
    bool ListsLocally => false;

    /// <summary>The free space on the store's local disk, in bytes. Null, the default, if it does not write to a local disk.</summary>
    long? FreeBytes => null;

    /// <summary>Lists the ids of all ledgers in this store, in no particular order.</summary>
    /// <remarks>Used for audits and garbage collection.</remarks>
    IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default);
}
