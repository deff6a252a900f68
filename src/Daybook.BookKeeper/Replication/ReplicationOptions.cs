namespace Daybook.BookKeeper;

/// <summary>
/// Options for restoring lost copies of ledger entries with <see cref="BookKeeperClient.ReplicateAsync"/> or
/// <see cref="BookKeeperClient.RepairAsync"/>.
/// </summary>
public sealed record ReplicationOptions
{
    /// <summary>
    /// Whether to also repair ledgers that are still open for writing. This closes them and stops their writers, so use it only if those
    /// writers are permanently gone. Default false: a live writer replaces a failed bookie on its next append.
    /// </summary>
    /// <remarks>
    /// With this option, <c>ReplicateAsync</c> closes the ledgers that currently
    /// write to the bookie being replaced. <c>RepairAsync</c> closes those that were created on too few bookies, or use a bookie that has
    /// lost its data.
    /// </remarks>
    public bool RecoverOpenLedgers { get; init; }
}
