namespace Daybook.BookKeeper;

/// <summary>The result of copying the entries that a permanently lost bookie (storage server) held to other bookies.</summary>
/// <param name="Lost">The id of the permanently lost bookie (storage server) whose entries were to be restored.</param>
/// <param name="Ledgers">The number of ledgers that used the lost bookie.</param>
/// <param name="Fragments">The number of ledger fragments (ranges of entries) in which the lost bookie was replaced.</param>
/// <param name="Entries">The number of entries copied.</param>
/// <param name="LeftToWriters">
/// The open ledgers that still use the lost bookie, which their writers are expected to replace. See
/// <see cref="ReplicationOptions.RecoverOpenLedgers"/>.
/// </param>
/// <param name="Failures">
/// The ledgers, or parts of ledgers, that could not be copied and still refer to the lost bookie. Another run retries them.
/// </param>
public sealed record ReplicationReport(
    BookieId Lost,
    int Ledgers,
    int Fragments,
    long Entries,
    IReadOnlyList<LedgerId> LeftToWriters,
    IReadOnlyList<ReplicationFailure> Failures)
{
    /// <summary>Whether the lost bookie has been replaced in every ledger.</summary>
    public bool IsComplete => LeftToWriters is { Count: 0 } && Failures is { Count: 0 };
}

/// <summary>A ledger, or a range of its entries, whose missing copies could not be restored.</summary>
/// <param name="Ledger">The id of the ledger that could not be copied.</param>
/// <param name="FirstEntry">The first entry of the range that could not be copied, or null if the whole ledger failed.</param>
/// <param name="Error">The cause. It names the entry that could not be read, or the bookie that could not be written to.</param>
public sealed record ReplicationFailure(LedgerId Ledger, EntryId? FirstEntry, BookKeeperException Error);
