using Daybook.Core.Partition;

namespace Daybook;

/// <summary>What one partition is doing.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Epoch">Its owner's epoch; null while nobody owns it here.</param>
/// <param name="Head">The offset after its last durable record; null while nobody owns it here.</param>
/// <param name="StalledFor">How long its oldest append has been waiting for the ledger without any news; zero when none is.</param>
/// <param name="Error">Why nobody owns it; null while somebody does, be it another silo of the cluster.</param>
public sealed record PartitionStatus(PartitionId Partition, Epoch? Epoch, JournalOffset? Head, TimeSpan StalledFor, string? Error)
{
    /// <summary>The process that owns it, where it is not this one and the coordinator knows which; null otherwise.</summary>
    public string? OwnedBy { get; init; }

    /// <summary>How long the oldest transaction that is prepared here has been waiting for its decision, which holds its aggregates; zero
    /// when none is. Rises while the partition that coordinates it has no owner. Measured at intervals of about a second.</summary>
    public TimeSpan InDoubtFor { get; init; }

    /// <summary>How many commands, reads and transactions wait for an aggregate that another one holds. Default 0.</summary>
    public int LockWaits { get; init; }

    /// <summary>True while it has an owner here.</summary>
    public bool IsOwned => Epoch is not null;

    /// <summary>How long commands have been waiting here without any of them completing; zero when none waits.</summary>
    internal TimeSpan CommandsWaitingFor { get; init; }

    /// <summary>The commands that its owner has recorded; null without an owner, or if that runs a release that does not count.</summary>
    internal OwnerCounts? Commands { get; init; }
}
