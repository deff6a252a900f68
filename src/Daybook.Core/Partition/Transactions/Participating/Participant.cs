namespace Daybook.Core.Partition;

/// <summary>
/// The participant's side. After its yes is durable it never decides alone: it holds its streams, even over restarts, and queries the
/// coordinator (invariant T2). Before that it may release them at any time, and a prepare that comes later is refused (T5).
/// </summary>
internal sealed class Participant(PartitionContext context, BranchLocks locks, Decider decider, Recorder recorder)
{
    private readonly ParticipantBranches _branches = new(context, locks, decider, recorder);
    private readonly Acknowledgements _acknowledgements = new(context);
    private readonly Dictionary<PartitionId, Epoch> _coordinators = [];
    private readonly HashSet<PartitionId> _withoutOwner = [];

    private Resender<ParticipantBranch> Queries => field ??= new(Query);

    /// <summary>True while something is expected from a coordinator.</summary>
    public bool IsWaiting => !_branches.IsEmpty;

    /// <summary>Since when the oldest transaction that is prepared here waits for its decision, in UTC ticks, as of the last check; 0 for
    /// none, and from the end of that transaction until the next check (T11).</summary>
    public long InDoubtSince { get; private set; }

    /// <inheritdoc cref="ParticipantBranches.CommitsEnd"/>
    public JournalOffset CommitsEnd => _branches.CommitsEnd;

    public bool HasOwner(PartitionId coordinator) => !_withoutOwner.Contains(coordinator);

    /// <summary>Takes the streams of what was prepared and asks how it ended.</summary>
    public void Start()
    {
        _branches.Recover();
        QueryPrepared();
    }

    public void Lock(LockMessage message)
    {
        if (IsStale(message.Transaction))
            return;
        OnCoordinatorAvailable(message.Transaction.Coordinator);
        if (_branches.Find(message.Transaction) is { } known)
        {
            known.Resends.Reset();
            if (known.IsGranted && known.Targets.Length < message.Targets.Length)
                Widen(known, message);
            else if (known.IsGranted || known is { Error: not null, Loading: 0 })
                Settled(known); // the grant, or the refusal, was lost
        }
        else if (message.IsWider)
        {
            Widen(_branches.New(message.Transaction, default), message);
        }
        else
        {
            Acquire(_branches.New(message.Transaction, message.Targets));
        }
    }

    /// <summary>The streams of a branch are settled (<see cref="BranchLocks"/>).</summary>
    public void Settled(ParticipantBranch branch)
    {
        branch.IsGranted = branch.Error is null;
        if (!branch.IsGranted)
        {
            context.Outbox.Send(new GrantMessage(branch.Id, context.Id, context.Epoch, default, [], branch.Error));
            return;
        }
        var changedIn = branch.SafeAfter();
        var grant = new GrantMessage(branch.Id, context.Id, context.Epoch, branch.Targets, branch.States(), null)
        {
            IsDurable = changedIn <= context.Batches.Durable,
        };
        context.Outbox.SendWhenSafe(grant, changedIn);
    }

    public void Prepare(PrepareMessage message)
    {
        if (_branches.Find(message.Transaction) is not { IsGranted: true } branch || message.Epoch != context.Epoch
            || (!branch.IsPrepared && IsOutdated(message, branch)))
        {
            Refuse(message.Transaction, new DaybookException(ErrorCode.NotOwner,
                $"Partition {context.Id} no longer holds the locks of transaction {message.Transaction}; nothing was written."));
            return;
        }
        branch.Resends.Reset();
        if (message.Proposals is [])
            context.Outbox.Send(new VoteMessage(branch.Id, context.Id, null) { IsFromMemory = true });
        else if (branch.Error is null && (branch.IsPrepared || TryPrepare(branch, message)))
            context.Outbox.SendWhenSafe(new VoteMessage(branch.Id, context.Id, null), branch.PreparedIn);
        else
            Refuse(branch.Id, branch.Error!);
    }

    public void Resolve(DecisionMessage message)
    {
        OnCoordinatorAvailable(message.From);
        for (var i = 0; i < message.Count; i++)
        {
            if (message.Commit)
                Commit(message[i]);
            else
                Abort(message[i]);
        }
        if (message.Commit)
            _acknowledgements.SendIfDue(message.From);
    }

    public void PeerUp(PartitionId coordinator, Epoch epoch)
    {
        _coordinators[coordinator] = epoch;
        OnCoordinatorAvailable(coordinator);
        foreach (var branch in BranchesOf(coordinator).Where(branch => branch.Id.CoordinatorEpoch < epoch))
        {
            if (branch.IsPrepared)
                Query(branch);
            else
                Release(branch);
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
            foreach (var branch in BranchesOf(coordinator).Where(branch => branch.Id.CoordinatorEpoch <= epoch && !branch.IsPrepared))
                Release(branch);
        }
        _withoutOwner.Add(coordinator);
        foreach (var branch in BranchesOf(coordinator).Where(branch => branch.IsPrepared))
            Suspend(branch);
    }

    /// <summary>Called at intervals: asks for the end of each transaction of which nothing was heard for long.</summary>
    public void QueryUnheard()
    {
        _acknowledgements.SendAll();
        InDoubtSince = 0;
        var all = _branches.All;
        Queries.Check(Array.FindAll(all, static branch => branch.Resends.IsDue()));
        foreach (var branch in all)
        {
            if (branch.PreparedSince != 0 && (InDoubtSince == 0 || branch.PreparedSince < InDoubtSince))
                InDoubtSince = branch.PreparedSince;
        }
    }

    /// <summary>Asks for the end of each prepared transaction now, and as often as at first.</summary>
    public void QueryPrepared()
    {
        foreach (var branch in _branches.All.Where(branch => branch.IsPrepared))
        {
            branch.Resends.Reset();
            Query(branch);
        }
    }

    public void EndTurn()
    {
        if (Queries.HasOvertaken)
            Queries.ResendOvertaken(_branches.All);
        _branches.EndTurn();
        if (_branches.IsEmpty)
            _acknowledgements.Idle();
    }

    private void Acquire(ParticipantBranch branch)
    {
        _branches.Add(branch);
        branch.IsGranted = false;
        if (locks.Acquire(branch))
            Settled(branch);
    }

    /// <summary>A prepared holder takes no more locks, so waiting for it closes no cycle (invariant T10). Otherwise the aggregate that the
    /// previous command has just written would never be free.</summary>
    private void Widen(ParticipantBranch branch, LockMessage message)
    {
        if (locks.TryWiden(branch, message.Targets, out var holder))
            Acquire(branch);
        else if (holder.Branch is ParticipantBranch { IsPrepared: true } ending && HasOwner(ending.Awaited))
            (ending.Deferred ??= [])[branch.Id] = message;
        else
            context.Outbox.Send(new GrantMessage(branch.Id, context.Id, context.Epoch, default, [], null));
    }

    /// <summary>Whether the batch has ended, and its Lock and Prepare have arrived once more (invariant T5).</summary>
    private static bool IsOutdated(PrepareMessage message, ParticipantBranch branch)
    {
        foreach (ref readonly var proposal in message.Proposals.AsSpan())
        {
            if (branch.Locked(proposal.Writes).OverlapRecordedVersions())
                return true;
        }
        return false;
    }

    private bool TryPrepare(ParticipantBranch branch, PrepareMessage message)
    {
        try
        {
            if (context.Tombstones.HasAny)
                RequireNoneDeleted(message);
            _branches.Prepare(branch, message);
        }
        catch (DaybookException e)
        {
            branch.Error = e; // a repeated Prepare must get the same answer
            return false;
        }
        if (!HasOwner(message.From))
            Suspend(branch);
        return true;
    }

    /// <summary>A coordinator in another process may learn of a deletion later than this one. It then rejects the command.</summary>
    private void RequireNoneDeleted(PrepareMessage message)
    {
        foreach (ref readonly var proposal in message.Proposals.AsSpan())
        {
            foreach (var write in proposal.Writes)
            {
                if (context.Tombstones.Has(write.Stream.Value))
                    throw new DaybookException(ErrorCode.Unavailable, $"'{write.Stream}' is being deleted; nothing was written.");
            }
        }
    }

    private void Commit(TransactionId id)
    {
        var branch = _branches.Find(id); // null if the commit is repeated
        if (branch is null or { IsPrepared: true })
            _acknowledgements.Add(id, isKnown: branch is not null);
        if (branch is { IsPrepared: true })
            _branches.CommitUpTo(branch, id);
        if (branch is { IsPrepared: false })
            Release(branch);
    }

    /// <summary>
    /// A coordinator answers "abort" for any transaction that it does not know, such as an earlier member that it has rejected or
    /// forgotten. That says nothing about the later members. So a prepared branch accepts only the abort of its next unresolved member,
    /// which implies that of the rest.
    /// </summary>
    private void Abort(TransactionId id)
    {
        if (_branches.Find(id) is not { } branch || (branch.Unresolved.TryPeek(out var next) && next != id))
            return;
        _branches.Abort(branch);
        Release(branch);
    }

    private void Release(ParticipantBranch branch)
    {
        if (branch.PreparedSince == InDoubtSince)
            InDoubtSince = 0;
        Queries.Responded(branch.Awaited, branch.Id);
        _branches.Release(branch);
        foreach (var message in branch.Deferred?.Values ?? Enumerable.Empty<LockMessage>())
            Lock(message);
    }

    private void Query(ParticipantBranch branch)
    {
        if (!branch.IsPrepared)
            context.Outbox.Send(new QueryMessage(branch.Id, context.Id));
        foreach (var member in branch.Unresolved)
            context.Outbox.Send(new QueryMessage(member, context.Id));
    }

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
        foreach (var head in BranchesOf(coordinator).Where(branch => branch.IsPrepared).SelectMany(branch => branch.Heads))
            context.Locks.Resume(head);
    }

    private IEnumerable<ParticipantBranch> BranchesOf(PartitionId coordinator) =>
        _branches.All.Where(branch => branch.Id.Coordinator == coordinator);

    private bool IsStale(TransactionId transaction) =>
        _coordinators.TryGetValue(transaction.Coordinator, out var epoch) && transaction.CoordinatorEpoch < epoch;
}
