namespace Daybook.BookKeeper;

/// <summary>How <see cref="BookKeeperClient.ReplicateAsync"/> and <see cref="BookKeeperClient.RepairAsync"/> treat open ledgers.</summary>
public sealed record ReplicationOptions
{
    /// <summary>
    /// True recovers ledgers that are not closed and whose last bookies the lost one is among: their writers are fenced. For bookies that
    /// are gone for good and writers that are known to be gone too. Default false:
    /// a writer that lives replaces the bookie itself with its next add. A repair recovers the open ledgers that were created on too few
    /// bookies, and those of a bookie that has lost its data.
    /// </summary>
    public bool RecoverOpenLedgers { get; init; }
}
