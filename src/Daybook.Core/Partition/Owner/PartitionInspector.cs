using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>What an <see cref="InspectRequest{T}"/> sees of a partition's machine. Valid only during that call.</summary>
internal sealed class PartitionInspector(PartitionContext context, Participant participant)
{
    private const int MaxLockWaits = 20;

    /// <summary>The journal, folded. It includes records that are not durable yet, and must not be changed.</summary>
    public PartitionState State => context.State;

    /// <summary>The streams with the most waiters.</summary>
    public IReadOnlyList<LockWait> LockWaits() => context.Locks.Waits.OrderByDescending(wait => wait.Waiting).Take(MaxLockWaits)
        .Select(wait => new LockWait(new StreamId(wait.Head.Name), wait.Holder.ToString(), wait.Waiting)).ToArray();

    /// <summary>The transactions that are not resolved everywhere.</summary>
    /// <param name="queriesCoordinators">Whether to ask the coordinators of the prepared ones now instead of at the next check.</param>
    public InDoubtReport InDoubt(bool queriesCoordinators)
    {
        if (queriesCoordinators)
            participant.QueryPrepared();
        var prepared = State.Prepared.Values.Select(
            each => new InDoubtTransaction(each.Id, [.. each.Writes.Select(write => write.Stream.Value)]));
        return new InDoubtReport([.. prepared], [.. State.Decided.Keys]);
    }
}
