using System.Runtime.InteropServices;

namespace Daybook;

/// <summary>Identifies one attempt at a transaction.</summary>
/// <remarks>
/// Ids are never reused: the coordinator partition numbers its attempts within its epoch, so a delayed message of one attempt can never be
/// mistaken for the next (invariant T5).
/// </remarks>
/// <param name="Coordinator">The partition that coordinates the transaction, and records whether it committed.</param>
/// <param name="CoordinatorEpoch">
/// The coordinating partition's epoch (a number that increases with each new owner) when the transaction started.
/// </param>
/// <param name="Number">The attempt's sequence number. It restarts at 1 when the coordinating partition gets a new owner.</param>
[StructLayout(LayoutKind.Sequential, Pack = 4)] // 20 bytes, so that a message's partition fits beside it
public readonly partial record struct TransactionId(PartitionId Coordinator, Epoch CoordinatorEpoch, long Number)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Coordinator.Value}.{CoordinatorEpoch.Value}.{Number}";
}
