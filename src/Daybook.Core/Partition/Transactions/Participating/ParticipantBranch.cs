using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>A participant's part of a batch: locked, then granted, then prepared, then resolved.</summary>
internal sealed class ParticipantBranch : Branch
{
    /// <summary>The streams are locked and the coordinator knows their states.</summary>
    public bool IsGranted { get; set; }

    /// <summary>The members that are prepared here, in the order in which they must be resolved.
    /// <see cref="Log.PartitionState.Prepared"/> has what a commit will do.</summary>
    public Queue<TransactionId> Unresolved { get; } = [];

    public bool IsPrepared => Unresolved.Count > 0;

    /// <summary>The requests of widening batches for its streams, which are tried again when it ends; null if there are none.</summary>
    public Dictionary<TransactionId, LockMessage>? Deferred { get; set; }

    /// <summary>Whether the coordinator's states were missing or unusable, so that a commit folds the events here.</summary>
    public bool FoldsEvents { get; set; }

    /// <summary>The number of the entry with the last prepared record; 0 when an earlier owner wrote it.</summary>
    public long PreparedIn { get; set; }

    /// <summary>When this owner prepared it, or took it over, in UTC ticks; 0 before the vote.</summary>
    public long PreparedSince { get; set; }

    /// <summary>A participant does not know of other participants.</summary>
    public override PartitionId FirstPartition => Id.Coordinator;

    public override PartitionId Awaited => Id.Coordinator;

    /// <summary>Makes this the branch of a batch.</summary>
    public ParticipantBranch For(TransactionId id, ReadOnlyMemory<Target> targets)
    {
        Begin(id, targets);
        return this;
    }

    public override void Clear()
    {
        base.Clear();
        Unresolved.Clear();
        (IsGranted, FoldsEvents, PreparedIn, PreparedSince, Deferred) = (false, false, 0, 0, null);
    }
}
