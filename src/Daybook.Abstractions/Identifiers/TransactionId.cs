using System.Runtime.InteropServices;

namespace Daybook;

/// <summary>Identifies one attempt to commit a transaction across partitions. Each retry gets a new id.</summary>
/// <remarks>
/// Ids are never reused: the coordinator partition numbers its attempts within its epoch, so a delayed message of one attempt can never be
/// mistaken for the next.
/// </remarks>
/// <param name="Coordinator">The partition that coordinates the transaction, and records whether it committed.</param>
/// <param name="CoordinatorEpoch">
/// Identifies which owner of the coordinating partition started the transaction. The number increases whenever a process takes over that
/// partition.
/// </param>
/// <param name="Number">
/// The sequence number that the coordinating partition gave this transaction attempt. It restarts at 1 when a process takes over that
/// partition.
/// </param>
[StructLayout(LayoutKind.Sequential, Pack = 4)] // 20 bytes, so that a message's partition fits beside it
public readonly record struct TransactionId(PartitionId Coordinator, Epoch CoordinatorEpoch, long Number)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Coordinator.Value}.{CoordinatorEpoch.Value}.{Number}";
}
