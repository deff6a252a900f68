namespace Daybook.BookKeeper;

/// <summary>
/// Options for restoring lost copies of ledger entries with <see cref="BookKeeperClient.ReplicateAsync"/> or
/// <see cref="BookKeeperClient.RepairAsync"/>.
/// </summary>
public sealed record ReplicationOptions
{
    /// <summary>
    /// Whether to force open ledgers closed so that their entries can be copied, which stops their writers. Use it when both the lost
    /// bookie and the writers are permanently gone. Default false: a live writer replaces the bookie on its next append.
    /// <c>ReplicateAsync</c> closes the ledgers that currently write to the lost bookie. <c>RepairAsync</c> closes those that were created
    /// on too few bookies, or use a bookie that has lost its data.
    /// </summary>
    public bool RecoverOpenLedgers { get; init; }
}
