using System.Runtime.InteropServices;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// The coordinator's side: lock in one global order, decide on all states, have the participants prepare, write the decision. A
/// transaction is committed if and only if its decision record is in this journal (invariants T1, T3); no record means abort, and only an
/// owner that has sealed and replayed the journal may answer so (T4).
/// </summary>
internal sealed class Coordinator(PartitionContext context, BranchLocks locks, Decider decider, Recorder recorder)
{
    private readonly Dictionary<TransactionId, CoordinatorTransaction> _active = [];
    private readonly Dictionary<CommandId, CoordinatorTransaction> _commands = [];
    private readonly List<StreamState> _states = [];
    private readonly BranchPool<CoordinatorTransaction> _pool = new();
    private long _lastNumber;
    private long _checkedNumber;

    /// <summary>True while something is expected from a participant.</summary>
    public bool IsWaiting => _active.Count > 0 || context.State.Decided.Count > 0;

    /// <summary>The requests of the transactions that are not decided yet.</summary>
    public IEnumerable<WriteRequest> Undecided => _active.Values.SelectMany(transaction => transaction.Requests);

    /// <summary>Sends again what was decided and not yet resolved everywhere.</summary>
    public void Start()
    {
        foreach (var id in context.State.Decided.Keys)
            SendCommits(id);
    }

    /// <summary>
    /// Starts a transaction. A retry of one that is recorded needs no lock, and no participant that has an owner. A retry of one that is
    /// under way waits for its end: locks that it waited for itself would only delay others, and so cause more retries.
    /// </summary>
    public void Begin(WriteRequest request, Target[] targets)
    {
        var check = context.History.Check(request);
        if (check == IdCheck.Pending)
            context.History.Wait(request, held: null);
        if (check != IdCheck.New)
            return;
        if (_commands.TryGetValue(request.Id, out var underWay))
            (underWay.Retries ??= []).Add(request);
        else
            LockNext(Add(request, targets));
    }

    /// <summary>Makes a transaction of a command of one aggregate whose events belong to others too.</summary>
    /// <param name="request">The command, which has the others now.</param>
    /// <param name="held">The stream that it holds, and keeps.</param>
    public void Widen(WriteRequest request, StreamHead held)
    {
        if (_commands.TryGetValue(request.Id, out var underWay))
        {
            (underWay.Retries ??= []).Add(request);
            context.Leave(held, request);
            return;
        }
        var transaction = Add(request, [request.First]);
        context.Locks.Transfer(held, transaction);
        transaction.Widen(transaction.Targets, [held]);
        transaction.Granted(null);
        Widen(transaction);
    }

    /// <summary>The coordinator's own streams are settled (<see cref="BranchLocks"/>).</summary>
    public void Settled(CoordinatorTransaction transaction)
    {
        if (transaction.Error is { } error)
            Fail(transaction, error);
        else
            Granted(transaction, null);
    }

    public void Granted(GrantMessage message)
    {
        if (!_active.TryGetValue(message.Transaction, out var transaction))
        {
            // A lock that came after the end of its transaction: nobody else would ever release it.
            SendOutcome(message.Transaction, message.From);
            return;
        }
        if (transaction.IsLocked || transaction.Locking.Partition != message.From)
            return;
        if (message.Error is not null)
            Fail(transaction, message.Error);
        else if (message.Targets.Length == 0)
            Restart(transaction);
        else if (message.Targets.Length == transaction.Locking.Targets.Length) // else it is late, and has the streams that it had before
            Granted(transaction, message);
    }

    public void Voted(VoteMessage message)
    {
        if (!_active.TryGetValue(message.Transaction, out var transaction))
            return;
        if (message.Refusal is not null)
            Fail(transaction, message.Refusal);
        else if (transaction.Voted(message.From))
            Conclude(transaction);
    }

    /// <summary>A participant does not know how a transaction ended that it has locks for.</summary>
    public void Queried(QueryMessage message)
    {
        if (!_active.ContainsKey(message.Transaction))
            SendOutcome(message.Transaction, message.From);
    }

    /// <summary>A participant has durably resolved; after the last one the decision may be forgotten (invariant T7).</summary>
    public void Applied(AppliedMessage message)
    {
        if (!context.State.Decided.TryGetValue(message.Transaction, out var participants))
            return;
        if (participants is not [var last] || last != message.From)
        {
            context.State.Decided[message.Transaction] = [.. participants.Except([message.From])];
            return;
        }
        context.State.Decided.Remove(message.Transaction);
        recorder.End(message.Transaction);
    }

    /// <summary>A participant has a new owner: what waits for the locks or the vote of an earlier one is over; what was decided is sent
    /// again.</summary>
    public void PeerUp(PartitionId peer, Epoch epoch)
    {
        foreach (var (id, _) in context.State.Decided.Where(decided => decided.Value.Contains(peer)))
            SendOutcome(id, peer);
        FailThoseOf(peer, epoch, "changed its owner during the transaction");
    }

    /// <summary>A participant has no owner, and nobody knows for how long: what waits for its locks or its vote is over, and so are the
    /// locks held for it. The notification may be late: what a later owner has granted continues.</summary>
    public void PeerDown(PartitionId peer, Epoch? ended) => FailThoseOf(peer, ended?.Next, "has no owner at the moment");

    /// <summary>
    /// Called at intervals: sends again what has had no answer since the last check, after a while less often, and ends attempts that
    /// nobody answers. A message that arrives twice has one effect (invariant T5).
    /// </summary>
    public void SendUnanswered()
    {
        foreach (var transaction in _active.Values.ToArray())
        {
            if (transaction.Resends.IsDue())
                Resend(transaction);
            if (transaction.Resends.IsExhausted)
                Fail(transaction, new DaybookException(ErrorCode.NotOwner,
                    "A partition of the transaction does not answer; nothing was written."));
        }
        foreach (var id in context.State.Decided.Keys)
        {
            if (id.CoordinatorEpoch < context.Epoch || id.Number <= _checkedNumber)
                SendCommits(id);
        }
        _checkedNumber = _lastNumber;
    }

    /// <inheritdoc cref="BranchPool{TBranch}.EndTurn"/>
    public void EndTurn() => _pool.EndTurn();

    /// <summary>Aborts: nothing was decided, so nothing is written.</summary>
    private void Fail(CoordinatorTransaction transaction, DaybookException error)
    {
        ReleaseLocks(transaction, committed: false);
        context.Outbox.Fail(transaction.Request, error);
    }

    private void Granted(CoordinatorTransaction transaction, GrantMessage? grant)
    {
        transaction.Granted(grant);
        LockNext(transaction);
    }

    private void LockNext(CoordinatorTransaction transaction)
    {
        if (transaction.IsLocked)
        {
            Decide(transaction);
            return;
        }
        ref var part = ref transaction.Locking;
        part.IsAsked = true;
        if (part.Partition != context.Id)
            context.Outbox.Send(LockOf(transaction, part));
        else if (transaction.IsWidened && !locks.TryWiden(transaction, part.Targets))
            Restart(transaction);
        else if (locks.Acquire(transaction))
            Settled(transaction);
    }

    private static LockMessage LockOf(CoordinatorTransaction transaction, in TransactionPart part) =>
        new(transaction.Id, part.Partition, part.Targets) { IsWider = transaction.IsWidened };

    private void Decide(CoordinatorTransaction transaction)
    {
        try
        {
            if (transaction.Request.Allows(transaction.Version))
            {
                transaction.CopyStates(_states);
                CarryOut(transaction, decider.Decide(transaction.Request, transaction.Request.All, CollectionsMarshal.AsSpan(_states)));
            }
            else
            {
                transaction.Request.Shrink(); // only a command of one aggregate expects a version, and is decided there
                Restart(transaction);
            }
        }
        catch (DaybookException e)
        {
            Fail(transaction, e);
        }
        finally
        {
            _states.Clear();
        }
    }

    private void CarryOut(CoordinatorTransaction transaction, in Verdict verdict)
    {
        switch (verdict.Kind)
        {
            case VerdictKind.Accepted or VerdictKind.Rejected:
                transaction.Decided(verdict);
                Prepare(transaction);
                break;
            case VerdictKind.NeedsStreams:
                Widen(transaction);
                break;
            case VerdictKind.NeedsLoad:
                ReleaseLocks(transaction, committed: false);
                context.Load(transaction.Request, verdict.Missing);
                break;
        }
    }

    private CoordinatorTransaction Add(WriteRequest request, Target[] targets)
    {
        var id = new TransactionId(context.Id, context.Epoch, ++_lastNumber);
        var transaction = _pool.Take().For(id, request, targets, context.Map);
        _active.Add(id, transaction);
        _commands.Add(request.Id, transaction);
        return transaction;
    }

    /// <summary>Takes the streams that the command was found to need beside those that it has, then decides once more. It waits for none of
    /// them, so that no cycle of waits can form (invariant T10).</summary>
    private void Widen(CoordinatorTransaction transaction)
    {
        transaction.Widen(TransactionPart.Split(transaction.Request.All!, context.Map, []));
        LockNext(transaction);
    }

    /// <summary>Releases all streams, and locks those that the command needs now in the global order, where it may wait.</summary>
    private void Restart(CoordinatorTransaction transaction)
    {
        ReleaseLocks(transaction, committed: false);
        context.PendingRedecisions.Enqueue((transaction.Request, null));
    }

    /// <summary>Has every participant vote, also one that gets no event: its yes means that what was read there still stands.</summary>
    private void Prepare(CoordinatorTransaction transaction)
    {
        foreach (ref var part in transaction.Parts)
        {
            if (part.Partition == context.Id)
                continue;
            part.IsAwaited = true;
            context.Outbox.Send(PrepareOf(transaction, part));
        }
        if (!transaction.IsAwaited)
            Conclude(transaction);
    }

    /// <summary>All votes are in. Another attempt of the same command may have finished meanwhile.</summary>
    private void Conclude(CoordinatorTransaction transaction)
    {
        try
        {
            if (context.History.NeedsLoad(transaction.Request))
                Restart(transaction);
            else
                ReleaseLocks(transaction, committed: !context.History.AnswerFromWindow(transaction.Request) && Record(transaction));
        }
        catch (DaybookException e)
        {
            Fail(transaction, e);
        }
    }

    /// <summary>Writes the outcome.</summary>
    /// <returns>True when participants wait for it.</returns>
    private bool Record(CoordinatorTransaction transaction)
    {
        if (transaction.Verdict.Kind == VerdictKind.Rejected)
        {
            decider.Reject(transaction.Request, transaction.Verdict);
            return false;
        }
        var participants = transaction.Participants();
        var own = transaction.Locked(transaction.OwnWrites);
        if (participants is [])
            decider.Record(transaction.Request, transaction.Verdict.RecordedResult, own, transaction.ResultVersion);
        else
            Commit(transaction, participants, own);
        return participants is not [];
    }

    private PrepareMessage PrepareOf(CoordinatorTransaction transaction, in TransactionPart part) =>
        new(transaction.Id, part.Partition, part.Epoch, transaction.Request.Header(context.Now), part.Writes);

    private void Commit(CoordinatorTransaction transaction, PartitionId[] participants, LockedWrites own)
    {
        var version = transaction.ResultVersion;
        var at = recorder.Decision(transaction.Id, participants, transaction.Request, transaction.Verdict.RecordedResult, own, version);
        context.State.Decided.Add(transaction.Id, participants);
        foreach (var participant in participants)
            context.Outbox.SendWhenSafe(new DecisionMessage(transaction.Id, participant, commit: true));
        decider.Accept(transaction.Request, at, version);
        decider.Apply(own, at);
    }

    private void Resend(CoordinatorTransaction transaction)
    {
        if (!transaction.IsLocked && transaction.Locking.Partition != context.Id)
            context.Outbox.Send(LockOf(transaction, transaction.Locking));
        foreach (ref readonly var part in transaction.Parts)
        {
            if (part.IsAwaited)
                context.Outbox.Send(PrepareOf(transaction, part));
        }
    }

    private void SendCommits(TransactionId id)
    {
        foreach (var participant in context.State.Decided[id])
            SendOutcome(id, participant);
    }

    /// <summary>
    /// Sends the outcome of a transaction that is no longer active. Its decision may still be in flight, and until it is safe it is none
    /// (invariant T3).
    /// </summary>
    private void SendOutcome(TransactionId id, PartitionId participant)
    {
        if (id.CoordinatorEpoch <= context.Epoch)
            context.Outbox.SendWhenSafe(new DecisionMessage(id, participant, context.State.Decided.ContainsKey(id)));
    }

    /// <summary>Releases all locks; participants with events keep theirs when it was committed, until they receive the commit. Retries
    /// find the record, or start from scratch.</summary>
    private void ReleaseLocks(CoordinatorTransaction transaction, bool committed)
    {
        if (_active.Remove(transaction.Id))
            _pool.Return(transaction);
        _commands.Remove(transaction.Request.Id);
        locks.Release(transaction);
        foreach (ref readonly var part in transaction.Parts)
        {
            if (part.IsAsked && part.Partition != context.Id && !(committed && part.Writes is not []))
                context.Outbox.Send(new DecisionMessage(transaction.Id, part.Partition, commit: false));
        }
        if (transaction.Retries is not { } retries)
            return;
        foreach (var retry in retries)
            Begin(retry, retry.All!);
    }

    /// <param name="peer">The participant.</param>
    /// <param name="next">The first epoch whose locks are still held; null when none are.</param>
    /// <param name="why">What happened to it.</param>
    private void FailThoseOf(PartitionId peer, Epoch? next, string why)
    {
        foreach (var transaction in _active.Values.Where(transaction => transaction.HasAsked(peer, next)).ToArray())
            Fail(transaction, new DaybookException(ErrorCode.NotOwner, $"Partition {peer} {why}; nothing was written."));
    }
}
