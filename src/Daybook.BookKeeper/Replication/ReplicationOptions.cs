namespace Daybook.BookKeeper;

/// <summary>How <see cref="BookKeeperClient.ReplicateAsync"/> and <see cref="BookKeeperClient.RepairAsync"/> treat open ledgers.</summary>
public sealed record ReplicationOptions
{
    /// <summary>
    /// Whether to recover open ledgers whose current ensemble includes the lost bookie, which fences their writers. Use it when both the
    /// bookie and the writers are permanently gone. Default false: a live writer replaces the bookie on its next append. For a repair, it
    /// recovers open ledgers that were created on too few bookies or are on a bookie that has lost its data.
    /// </summary>
    public bool RecoverOpenLedgers { get; init; }
}
