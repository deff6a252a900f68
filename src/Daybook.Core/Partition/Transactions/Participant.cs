using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// The participant's side. After its yes is durable it never decides alone: it holds its streams, even over restarts, and queries the
/// coordinator (invariant T2). Before that it may release them at any time, and a prepare that comes later is refused (T5).
/// </summary>
internal sealed class Participant(PartitionContext context, BranchLocks locks, Decider decider, Recorder recorder)
{
    private readonly Dictionary<TransactionId, ParticipantBranch> _branches = [];
    private readonly Dictionary<PartitionId, Epoch> _coordinators = [];
    private readonly HashSet<PartitionId> _withoutOwner = [];
    private readonly BranchPool<ParticipantBranch> _pool = new();

    /// <summary>True while something is expected from a coordinator.</summary>
    public bool IsWaiting => _branches.Count > 0;

    /// <summary>Since when the oldest transaction that is prepared here waits for its decision, in UTC ticks, as of the last check; 0 for
    /// none, and from the end of that transaction until the next check (T11).</summary>
    public long InDoubtSince { get; private set; }

    /// <summary>Takes the streams of what was prepared and asks how it ended.</summary>
    public void Start()
    {
        foreach (var prepared in context.State.Prepared.Values)
        {
            var targets = prepared.Writes.Select(write => new Target(write.Stream, null!, false)).ToArray();
            var branch = _pool.Take().For(prepared.Id, targets);
            (branch.IsPrepared, branch.PreparedSince) = (true, context.Now);
            _branches.Add(prepared.Id, branch);
            locks.Hold(branch);
            Query(branch);
        }
    }

    public void Lock(LockMessage message)
    {
        if (IsStale(message.Transaction))
            return;
        OnCoordinatorAvailable(message.Transaction.Coordinator);
        if (_branches.TryGetValue(message.Transaction, out var known))
        {
            known.Resends.Reset();
            if (known.IsGranted && known.Targets.Length < message.Targets.Length)
                Widen(known, message.Targets);
            else if (known.IsGranted || known is { Error: not null, Loading: 0 })
                Settled(known); // the grant, or the refusal, was lost
        }
        else if (message.IsWider)
        {
            Widen(_pool.Take().For(message.Transaction, default), message.Targets);
        }
        else
        {
            Acquire(_pool.Take().For(message.Transaction, message.Targets));
        }
    }

    /// <summary>The streams of a branch are settled (<see cref="BranchLocks"/>).</summary>
    public void Settled(ParticipantBranch branch)
    {
        branch.IsGranted = branch.Error is null;
        if (branch.IsGranted)
            context.Outbox.SendWhenSafe(
                new GrantMessage(branch.Id, context.Id, context.Epoch, branch.Targets, branch.States(), null), branch.SafeAfter());
        else
            context.Outbox.Send(new GrantMessage(branch.Id, context.Id, context.Epoch, default, [], branch.Error));
    }

    public void Prepare(PrepareMessage message)
    {
        if (!_branches.TryGetValue(message.Transaction, out var branch) || !branch.IsGranted || message.Epoch != context.Epoch
            // it was committed before, and its messages come once more (T5)
            || !(branch.IsPrepared || branch.Locked(message.Writes).MatchCurrentVersions()))
        {
            Refuse(message.Transaction, new DaybookException(ErrorCode.NotOwner,
                $"Partition {context.Id} no longer holds the locks of transaction {message.Transaction}; nothing was written."));
            return;
        }
        branch.Resends.Reset();
        if (message.Writes is [])
            context.Outbox.Send(new VoteMessage(message.Transaction, context.Id, null) { IsFromMemory = true });
        else if (branch.IsPrepared || TryPrepare(branch, message))
            context.Outbox.SendWhenSafe(new VoteMessage(message.Transaction, context.Id, null), branch.PreparedIn);
    }

    public void Resolve(DecisionMessage message)
    {
        OnCoordinatorAvailable(message.Transaction.Coordinator);
        if (!_branches.Remove(message.Transaction, out var branch))
        {
            // A repeated decision: its resolved record may still be in flight.
            if (message.Commit)
                context.Outbox.SendWhenDurable(new AppliedMessage(message.Transaction, context.Id));
            return;
        }
        if (branch.IsPrepared)
            Conclude(branch, message.Commit);
        locks.Release(branch);
        _pool.Return(branch);
    }

    public void PeerUp(PartitionId coordinator, Epoch epoch)
    {
        _coordinators[coordinator] = epoch;
        OnCoordinatorAvailable(coordinator);
        foreach (var branch in BranchesOf(coordinator, branch => branch.Id.CoordinatorEpoch < epoch))
        {
            if (branch.IsPrepared)
                Query(branch);
            else
                ReleaseLocks(branch);
        }
    }

    /// <summary>
    /// A coordinator has no owner, and its next owner may be long in coming. What its last owner had not prepared here ends, so that its
    /// locks delay no other. What is prepared stays and queries the next owner (invariant T2); requests that wait for its streams are
    /// refused, and so are later ones, until there is an owner again.
    /// </summary>
    /// <param name="coordinator">The partition.</param>
    /// <param name="ended">The epoch of the owner that has failed; null when it is only known that there is none.</param>
    public void PeerDown(PartitionId coordinator, Epoch? ended)
    {
        if (ended is { } epoch)
        {
            if (_coordinators.TryGetValue(coordinator, out var known) && known > epoch)
                return; // a late notification about an owner before the last
            _coordinators[coordinator] = epoch.Next;
            foreach (var branch in BranchesOf(coordinator, branch => branch.Id.CoordinatorEpoch <= epoch && !branch.IsPrepared))
                ReleaseLocks(branch);
        }
        _withoutOwner.Add(coordinator);
        foreach (var branch in BranchesOf(coordinator, branch => branch.IsPrepared))
            Suspend(branch);
    }

    /// <summary>Called at intervals: asks for the end of each transaction of which nothing was heard for long.</summary>
    public void QueryUnheard()
    {
        InDoubtSince = 0;
        foreach (var branch in _branches.Values)
        {
            if (branch.Resends.IsDue())
                Query(branch);
            if (branch.PreparedSince != 0 && (InDoubtSince == 0 || branch.PreparedSince < InDoubtSince))
                InDoubtSince = branch.PreparedSince;
        }
    }

    /// <summary>Asks for the end of each prepared transaction now, and as often as at first.</summary>
    public void QueryPrepared()
    {
        foreach (var branch in _branches.Values.Where(branch => branch.IsPrepared))
        {
            branch.Resends.Reset();
            Query(branch);
        }
    }

    /// <inheritdoc cref="BranchPool{TBranch}.EndTurn"/>
    public void EndTurn() => _pool.EndTurn();

    private void Acquire(ParticipantBranch branch)
    {
        _branches[branch.Id] = branch;
        branch.IsGranted = false;
        if (locks.Acquire(branch))
            Settled(branch);
    }

    private void Widen(ParticipantBranch branch, ReadOnlyMemory<Target> targets)
    {
        if (locks.TryWiden(branch, targets))
            Acquire(branch);
        else
            context.Outbox.Send(new GrantMessage(branch.Id, context.Id, context.Epoch, default, [], null));
    }

    private bool TryPrepare(ParticipantBranch branch, PrepareMessage message)
    {
        var writes = PreparedStates.Complete(context, branch, message.Writes);
        Location at;
        try
        {
            at = recorder.Prepared(message, branch.Locked(message.Writes));
        }
        catch (DaybookException e)
        {
            Refuse(message.Transaction, e);
            return false;
        }
        (branch.IsPrepared, branch.PreparedIn, branch.PreparedSince) = (true, context.Batches.Open.Number, context.Now);
        context.State.Prepared.Add(message.Transaction, new PreparedTransaction(message.Transaction, at, writes));
        if (_withoutOwner.Contains(message.Transaction.Coordinator))
            Suspend(branch);
        return true;
    }

    private void Conclude(ParticipantBranch branch, bool commit)
    {
        if (branch.PreparedSince == InDoubtSince)
            InDoubtSince = 0;
        context.State.Prepared.Remove(branch.Id, out var prepared);
        var at = recorder.Resolved(branch.Id, commit, prepared.At);
        if (!commit)
            return;
        context.Outbox.SendWhenDurable(new AppliedMessage(branch.Id, context.Id));
        decider.Apply(branch.Locked(prepared.Writes), at);
        // the commit came only once it was durable, and a later owner would learn of it
        if (!context.SharesOrder(branch.Id.Coordinator))
            Array.ForEach(branch.Heads, static head => head.Hot!.SafeAfter = 0);
    }

    private void ReleaseLocks(ParticipantBranch branch)
    {
        _branches.Remove(branch.Id);
        locks.Release(branch);
        _pool.Return(branch);
    }

    private void Query(ParticipantBranch branch) => context.Outbox.Send(new QueryMessage(branch.Id, context.Id));

    private void Refuse(TransactionId transaction, DaybookException why) =>
        context.Outbox.Send(new VoteMessage(transaction, context.Id, why));

    private void Suspend(ParticipantBranch branch)
    {
        var why = new DaybookException(ErrorCode.NotOwner, $"A stream is held by transaction {branch.Id}, whose coordinator, partition " +
            $"{branch.Id.Coordinator}, has no owner at the moment; nothing was written.");
        foreach (var head in branch.Heads)
            context.Locks.Suspend(head, why);
    }

    private void OnCoordinatorAvailable(PartitionId coordinator)
    {
        if (!_withoutOwner.Remove(coordinator))
            return;
        foreach (var head in BranchesOf(coordinator, branch => branch.IsPrepared).SelectMany(branch => branch.Heads))
            context.Locks.Resume(head);
    }

    private ParticipantBranch[] BranchesOf(PartitionId coordinator, Predicate<ParticipantBranch> which) =>
        [.. _branches.Values.Where(branch => branch.Id.Coordinator == coordinator && which(branch))];

    private bool IsStale(TransactionId transaction) =>
        _coordinators.TryGetValue(transaction.Coordinator, out var epoch) && transaction.CoordinatorEpoch < epoch;
}
