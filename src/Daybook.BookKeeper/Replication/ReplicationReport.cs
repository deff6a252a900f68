namespace Daybook.BookKeeper;

/// <summary>
/// The result of replacing a permanently failed bookie (storage server) by copying its ledger entries from surviving replicas to other
/// bookies.
/// </summary>
/// <param name="Lost">The id of the permanently lost bookie (storage server) whose entries were to be restored.</param>
/// <param name="Ledgers">The number of ledgers that stored entries on the failed bookie (storage server) that is being replaced.</param>
/// <param name="Fragments">
/// The number of fragments (ranges of a ledger's entries) that were reassigned from a failed bookie to a working one.
/// </param>
/// <param name="Entries">The number of ledger entries that were copied to make up for a failed bookie (storage server).</param>
/// <param name="LeftToWriters">
/// The ledgers that still use a failed bookie because they are open for writing. A running writer switches to another bookie by itself. If
/// the writer is gone, set <see cref="ReplicationOptions.RecoverOpenLedgers"/>.
/// </param>
/// <param name="Failures">
/// The ledgers, or parts of ledgers, that could not be copied while replacing a failed bookie. Call <c>ReplicateAsync</c> again to retry.
/// </param>
public sealed record ReplicationReport(
    BookieId Lost,
    int Ledgers,
    int Fragments,
    long Entries,
    IReadOnlyList<LedgerId> LeftToWriters,
    IReadOnlyList<ReplicationFailure> Failures)
{
    /// <summary>Whether the replacement of a failed bookie (storage server) is finished, so that no ledger depends on it anymore.</summary>
    public bool IsComplete => LeftToWriters is { Count: 0 } && Failures is { Count: 0 };
}

/// <summary>A ledger, or a range of its entries, whose missing copies could not be restored.</summary>
/// <param name="Ledger">The id of the ledger that could not be copied.</param>
/// <param name="FirstEntry">The first entry of the range that could not be copied, or null if the whole ledger failed.</param>
/// <param name="Error">The cause. It names the entry that could not be read, or the bookie that could not be written to.</param>
public sealed record ReplicationFailure(LedgerId Ledger, EntryId? FirstEntry, BookKeeperException Error);
