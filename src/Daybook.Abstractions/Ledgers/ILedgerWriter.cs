namespace Daybook.Ledgers;

/// <summary>Appends entries to a ledger (an append-only log). A ledger has only one writer. Call it from one thread at a time.</summary>
public interface ILedgerWriter : IAsyncDisposable
{
    /// <summary>The ledger's id.</summary>
    LedgerId Id { get; }

    /// <summary>The id of the last entry that is confirmed as durably stored. All earlier entries are stored too.</summary>
    EntryId LastAddConfirmed { get; }

    /// <summary>Appends an entry to the ledger, and returns its id once it is durably stored.</summary>
    /// <remarks>
    /// Entries get consecutive ids from 0 in call order, and are acknowledged in that order. The call never blocks on the device; the task
    /// completes once the entry is durable. A call that returned a task not yet failed has been accepted in that order (see
    /// <see cref="ILedgerStore.OrdersAcrossLedgers"/>).
    /// </remarks>
    /// <param name="entry">The entry's data. Do not modify it until the task completes.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.TooLarge"/> (nothing happened), <see cref="ErrorCode.LedgerFenced"/>,
    /// <see cref="ErrorCode.LedgerClosed"/>, <see cref="ErrorCode.NoSuchLedger"/>, <see cref="ErrorCode.StoreFailed"/>.</exception>
    Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry);

    /// <summary>Waits for pending appends, then closes the ledger at its last acknowledged entry.</summary>
    ValueTask CloseAsync(CancellationToken cancellationToken = default);
}
