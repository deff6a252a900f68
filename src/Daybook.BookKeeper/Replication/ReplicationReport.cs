namespace Daybook.BookKeeper;

/// <summary>The result of re-replicating a lost bookie's entries.</summary>
/// <param name="Lost">The lost bookie.</param>
/// <param name="Ledgers">The number of ledgers that used the lost bookie.</param>
/// <param name="Fragments">The number of fragments in which the bookie was replaced.</param>
/// <param name="Entries">The number of entries copied.</param>
/// <param name="LeftToWriters">
/// Open ledgers whose current ensemble still includes the bookie. See <see cref="ReplicationOptions.RecoverOpenLedgers"/>.
/// </param>
/// <param name="Failures">The ledgers and fragments that failed and still refer to the bookie. Another run retries them.</param>
public sealed record ReplicationReport(
    BookieId Lost,
    int Ledgers,
    int Fragments,
    long Entries,
    IReadOnlyList<LedgerId> LeftToWriters,
    IReadOnlyList<ReplicationFailure> Failures)
{
    /// <summary>True when no ledger names the lost bookie any more.</summary>
    public bool IsComplete => LeftToWriters is { Count: 0 } && Failures is { Count: 0 };
}

/// <summary>A ledger or fragment that could not be re-replicated.</summary>
/// <param name="Ledger">The ledger.</param>
/// <param name="FirstEntry">The fragment's first entry, or null if the whole ledger failed.</param>
/// <param name="Error">The cause. It names the entry that could not be read, or the bookie that could not be written to.</param>
public sealed record ReplicationFailure(LedgerId Ledger, EntryId? FirstEntry, BookKeeperException Error);
