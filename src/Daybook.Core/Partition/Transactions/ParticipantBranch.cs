using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>A participant's part of a transaction: locked, then granted, then prepared, then resolved.</summary>
internal sealed class ParticipantBranch : Branch
{
    /// <summary>The streams are locked and the coordinator knows their states.</summary>
    public bool IsGranted { get; set; }

    /// <summary>It has voted yes: <see cref="Log.PartitionState.Prepared"/> has what commit will do.</summary>
    public bool IsPrepared { get; set; }

    /// <summary>The batch of the prepared record; 0 when an earlier owner wrote it.</summary>
    public long PreparedIn { get; set; }

    /// <summary>When this owner prepared it, or took it over, in UTC ticks; 0 before the vote.</summary>
    public long PreparedSince { get; set; }

    /// <summary>A participant does not know of other participants.</summary>
    public override PartitionId FirstPartition => Id.Coordinator;

    /// <summary>When to query the coordinator again.</summary>
    public ResendBackoff Resends;

    /// <summary>Makes this the branch of a transaction.</summary>
    public ParticipantBranch For(TransactionId id, ReadOnlyMemory<Target> targets)
    {
        Begin(id, targets);
        return this;
    }

    public override void Clear()
    {
        base.Clear();
        (IsGranted, IsPrepared, PreparedIn, PreparedSince, Resends) = (false, false, 0, 0, default);
    }
}
