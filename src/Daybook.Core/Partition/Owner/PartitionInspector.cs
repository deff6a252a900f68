using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>What an <see cref="InspectRequest{T}"/> sees of a partition's machine. Valid only during that call.</summary>
internal sealed class PartitionInspector(PartitionContext context, Coordinator coordinator, Participant participant)
{
    private const int MaxLockWaits = 20;

    /// <summary>The journal, folded. It includes records that are not durable yet, and must not be changed.</summary>
    public PartitionState State => context.State;

    /// <inheritdoc cref="ParticipantBranches.CommitsEnd"/>
    public JournalOffset CommitsEnd => participant.CommitsEnd;

    /// <summary>The streams with the most waiters.</summary>
    public IReadOnlyList<LockWait> LockWaits() => context.Locks.Waits
        .Select(wait => new LockWait(new StreamId(wait.Head.Name), wait.Holder.ToString(), wait.Waiting))
        .Concat(coordinator.Queues.Select(WaitBehind))
        .OrderByDescending(wait => wait.Waiting).Take(MaxLockWaits).ToArray();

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

    /// <summary>The prepared transactions on streams with a prefix, except those whose coordinator is known to have no owner.</summary>
    public TransactionId[] Resolvable(string prefix) =>
    [
        .. from prepared in State.Prepared.Values
           where participant.HasOwner(prepared.Id.Coordinator)
           where prepared.Writes.Any(write => write.Stream.Value.StartsWith(prefix, StringComparison.Ordinal))
           select prepared.Id,
    ];

    /// <summary>Shows a queue as waiting for the stream that most of its commands name.</summary>
    private static LockWait WaitBehind(TransactionBatch batch)
    {
        var streams = batch.Queue!.SelectMany(member => member.Wanted).CountBy(target => target.Stream);
        return new LockWait(streams.MaxBy(stream => stream.Value).Key, ((LockHolder)batch).ToString(), batch.Queue!.Count);
    }
}

/// <summary>A stream that requests wait for.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="Holder">What holds it, for people.</param>
/// <param name="Waiting">How many wait.</param>
internal sealed record LockWait(StreamId Stream, string Holder, int Waiting);

/// <summary>What a partition knows of transactions that are in flight.</summary>
/// <param name="Prepared">Those that it has prepared.</param>
/// <param name="Committed">Those that it has committed as their coordinator, and that a participant may not have heard of.</param>
internal sealed record InDoubtReport(IReadOnlyList<InDoubtTransaction> Prepared, IReadOnlyList<TransactionId> Committed);

/// <summary>A prepared transaction.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Streams">The streams that it holds.</param>
internal sealed record InDoubtTransaction(TransactionId Id, IReadOnlyList<string> Streams);
