namespace Daybook.BookKeeper;

/// <summary>
/// The result of <see cref="BookKeeperClient.RepairAsync"/>: how many missing copies of ledger entries were restored, and what could not be
/// repaired.
/// </summary>
/// <param name="Ledgers">The number of ledgers in which missing copies of entries were restored.</param>
/// <param name="Entries">The number of missing copies of ledger entries that the repair restored.</param>
/// <param name="LeftOpen">
/// The ledgers that could not be fully repaired because they are still open for writing. To force them closed, set
/// <see cref="ReplicationOptions.RecoverOpenLedgers"/>.
/// </param>
/// <param name="Failures">The repairs that failed, for example because a bookie did not respond.</param>
public sealed record RepairReport(int Ledgers, long Entries, IReadOnlyList<LedgerId> LeftOpen, IReadOnlyList<ReplicationFailure> Failures)
{
    /// <summary>Whether the repair restored all missing copies of entries.</summary>
    public bool IsComplete => LeftOpen is { Count: 0 } && Failures is { Count: 0 };
}
