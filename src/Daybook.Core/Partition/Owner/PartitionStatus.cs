using Daybook.Core.Partition;

namespace Daybook;

/// <summary>The status of one partition, as seen by this process.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Epoch">
/// A number that increases each time a process takes ownership of the partition; null if this process is not the owner.
/// </param>
/// <param name="Head">
/// The position in the partition's event log just after the last durable write. Null if this process does not own the partition.
/// </param>
/// <param name="StalledFor">
/// How long the oldest pending write to the event log has waited without progress; zero if none is pending.
/// </param>
/// <param name="Error">Why the partition has no owner; null if this process or another silo owns it.</param>
public sealed record PartitionStatus(PartitionId Partition, Epoch? Epoch, JournalOffset? Head, TimeSpan StalledFor, string? Error)
{
    /// <summary>The other process that owns the partition; null if this process owns it or the owner is unknown.</summary>
    public string? OwnedBy { get; init; }

    /// <summary>
    /// How long the oldest cross-partition transaction has been holding locks in this partition while it waits to commit or abort. Zero if
    /// none is waiting.
    /// </summary>
    /// <remarks>It grows while the coordinating partition has no owner. Updated about once a second.</remarks>
    public TimeSpan InDoubtFor { get; init; }

    /// <summary>The number of commands, reads and transactions that are waiting for an aggregate's lock.</summary>
    public int LockWaits { get; init; }

    /// <summary>Whether this process owns the partition.</summary>
    public bool IsOwned => Epoch is not null;

    /// <summary>How long commands have been waiting here without any of them completing; zero when none waits.</summary>
    internal TimeSpan CommandsWaitingFor { get; init; }

    /// <summary>The commands that its owner has recorded; null without an owner, or if that runs a release that does not count.</summary>
    internal OwnerCounts? Commands { get; init; }
}
