using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>A participant's branches, and the records that prepare and resolve their members.</summary>
internal sealed class ParticipantBranches(PartitionContext context, BranchLocks locks, Decider decider, Recorder recorder)
{
    private readonly Dictionary<TransactionId, ParticipantBranch> _branches = []; // by their own ids and those of unresolved members
    private readonly BranchPool<ParticipantBranch> _pool = new();

    public bool IsEmpty => _branches.Count == 0;

    /// <summary>The offset after the last commit that this owner has recorded as a participant. It may not be durable yet.</summary>
    public JournalOffset CommitsEnd { get; private set; }

    /// <summary>A copy, so that the caller may release them.</summary>
    public ParticipantBranch[] All => [.. _branches.Where(each => each.Key == each.Value.Id).Select(each => each.Value)];

    /// <summary>The branch of a batch, or the one in which a transaction is prepared.</summary>
    public ParticipantBranch? Find(TransactionId id) => _branches.GetValueOrDefault(id);

    /// <summary>A branch that has no locks yet. It counts once it is passed to <see cref="Add"/>.</summary>
    public ParticipantBranch New(TransactionId id, ReadOnlyMemory<Target> targets) => _pool.Take().For(id, targets);

    public void Add(ParticipantBranch branch) => _branches[branch.Id] = branch;

    /// <summary>Takes the streams of all that earlier owners prepared.</summary>
    public void Recover()
    {
        foreach (var group in RecoveredBatches.Of(context.State.Prepared.Values))
        {
            var branch = New(group[0].Id, RecoveredBatches.TargetsOf(group));
            branch.PreparedSince = context.Now;
            Add(branch);
            foreach (var member in group)
                AddMember(branch, member.Id);
            locks.Hold(branch);
        }
    }

    /// <summary>Writes a prepared record for each proposal.</summary>
    /// <exception cref="DaybookException">One cannot be written. Those before it stay prepared.</exception>
    public void Prepare(ParticipantBranch branch, PrepareMessage message)
    {
        branch.FoldsEvents = Array.Exists(message.Proposals[^1].Writes, static write => !write.StateIsKnown);
        foreach (ref readonly var proposal in message.Proposals.AsSpan())
        {
            var writes = branch.Locked(proposal.Writes);
            var at = recorder.Prepared(proposal.Id, proposal.Header(message.TimeTicks), writes with { Ranks = proposal.Ranks });
            context.State.Prepared.Add(proposal.Id, new PreparedTransaction(proposal.Id, at, proposal.Writes)
            {
                IsFollower = !writes.MatchCurrentVersions(), Time = message.TimeTicks,
            });
            AddMember(branch, proposal.Id);
            (branch.PreparedIn, branch.PreparedSince) = (context.Batches.Open.Number, context.Now);
        }
    }

    /// <summary>Commits the members up to a transaction. The coordinator commits in order, so its commit implies theirs.</summary>
    public void CommitUpTo(ParticipantBranch branch, TransactionId last)
    {
        while (branch.Unresolved.TryPeek(out var next) && next.Number <= last.Number)
        {
            var prepared = TakeNext(branch);
            var writes = branch.Locked(branch.FoldsEvents ? PreparedStates.Complete(context, branch, prepared.Writes) : prepared.Writes);
            decider.ApplyPrepared(writes, recorder.Committed(prepared, writes), prepared.Time,
                isDurable: !context.SharesOrder(last.Coordinator));
        }
        CommitsEnd = context.Batches.Open.Entry.Next;
        if (branch.IsPrepared)
            return;
        foreach (var head in branch.Heads) // not earlier: all events after a snapshot must be stored after it
        {
            if (head.Hot is { IsLoaded: true, Model: { } model, State: { } state })
                recorder.SnapshotIfDue(head, model, state);
        }
    }

    /// <summary>Aborts all unresolved members.</summary>
    public void Abort(ParticipantBranch branch)
    {
        while (branch.IsPrepared)
            recorder.Aborted(TakeNext(branch));
    }

    /// <summary>Ends a branch that has no unresolved member.</summary>
    public void Release(ParticipantBranch branch)
    {
        _branches.Remove(branch.Id);
        locks.Release(branch);
        _pool.Return(branch);
    }

    /// <inheritdoc cref="BranchPool{TBranch}.EndTurn"/>
    public void EndTurn() => _pool.EndTurn();

    private void AddMember(ParticipantBranch branch, TransactionId id)
    {
        branch.Unresolved.Enqueue(id);
        if (id != branch.Id)
            _branches[id] = branch;
    }

    private PreparedTransaction TakeNext(ParticipantBranch branch)
    {
        var id = branch.Unresolved.Dequeue();
        if (id != branch.Id)
            _branches.Remove(id);
        context.State.Prepared.Remove(id, out var prepared);
        return prepared;
    }
}
