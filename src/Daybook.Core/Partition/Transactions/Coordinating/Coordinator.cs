using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// The coordinator's side: lock a batch in one global order, decide its members, have the participants prepare, write the decisions. A
/// transaction is committed if and only if its decision record is in this journal (invariants T1, T3); no record means abort, and only an
/// owner that has sealed and replayed the journal may answer so (T4).
/// </summary>
internal sealed class Coordinator
{
    private readonly PartitionContext _context;
    private readonly BranchLocks _locks;
    private readonly CommandsInFlight _commands;
    private readonly BatchScheduler _scheduler;
    private readonly ActiveBatches _active;
    private readonly BatchDecider _decider;
    private readonly BatchReads _reads;
    private readonly BatchRecorder _recorder;
    private readonly BatchEnding _ending;
    private readonly CommittedTransactions _committed;
    private readonly Resender<TransactionBatch> _resender;
    private UsualWait _usual;
    private long _checkedNumber;

    public Coordinator(PartitionContext context, BranchLocks locks, Decider decider, Recorder recorder)
    {
        (_context, _locks) = (context, locks);
        (_commands, _scheduler, _active) = (new CommandsInFlight(context), new BatchScheduler(context), new ActiveBatches(context));
        _committed = new CommittedTransactions(context, recorder);
        (_decider, _reads) = (new BatchDecider(context, decider), new BatchReads(context));
        _recorder = new BatchRecorder(context, decider, recorder, _committed);
        _ending = new BatchEnding(context, locks, _active, _commands, _scheduler);
        _resender = new Resender<TransactionBatch>(Resend);
    }

    /// <summary>True while something is expected from a participant.</summary>
    public bool IsWaiting => _commands.Count > 0 || _context.State.Decided.Count > 0;

    /// <summary>The requests that have no answer yet.</summary>
    public IEnumerable<Request> Undecided => _commands.Requests;

    /// <inheritdoc cref="BatchScheduler.Queued"/>
    public int Queued => _scheduler.Queued;

    /// <summary>The batches that commands are queued behind.</summary>
    public IEnumerable<TransactionBatch> Queues => _active.All.Where(batch => batch.Queue is not null);

    /// <inheritdoc cref="BatchScheduler.HasGathered"/>
    public bool HasGathered => _scheduler.HasGathered;

    /// <inheritdoc cref="BatchScheduler.StartGathered"/>
    public void StartGathered() => _scheduler.StartGathered();

    /// <summary>Sends again what was decided and not yet resolved everywhere.</summary>
    public void Start() => _committed.Resend(static (_, _) => true);

    /// <summary>Takes a command of several aggregates. A retry of a recorded one needs no lock, and no participant's owner.</summary>
    public void Begin(WriteRequest request, Target[] targets)
    {
        var check = _context.History.Check(request);
        if (check == IdCheck.Pending)
            _context.History.Wait(request, held: null);
        if (check == IdCheck.New && _commands.Add(request) is { } member && !_scheduler.TryQueue(member))
            Begin([member], targets);
    }

    /// <summary>Takes a read of several aggregates. A query runs alone, so that it sees no tentative state.</summary>
    public void Begin(MomentRequest read)
    {
        if (_commands.Add(read) is { } member && (read.Query is not null || !_scheduler.TryQueue(member)))
            Begin([member], read.Targets);
    }

    /// <inheritdoc cref="BatchReads.Confirm"/>
    public void Confirm(ConfirmRequest request) => _reads.Confirm(request);

    /// <summary>Begins the next batch of commands whose wait is over.</summary>
    /// <returns>False if there is none.</returns>
    public bool TryBeginNext()
    {
        if (!_scheduler.HasReady)
            return false;
        if (_scheduler.TakeWithdrawn() is { } withdrawn)
            _ending.Skip(withdrawn);
        else
            Begin(_scheduler.TakeNext(out var streams), streams);
        return true;
    }

    /// <summary>Makes a transaction of a command of one aggregate whose events belong to others too.</summary>
    /// <param name="request">The command, which has the others now.</param>
    /// <param name="held">The stream that it holds, and keeps.</param>
    public void Widen(WriteRequest request, StreamHead held)
    {
        if (_commands.Add(request) is not { } member)
        {
            _context.Leave(held, request);
            return;
        }
        var batch = _active.Add([member], [request.First]);
        _context.Locks.Transfer(held, batch);
        batch.Widen(batch.Targets, [held]);
        batch.Granted(null);
        Widen(batch, request.All![1..]);
    }

    /// <summary>The coordinator's own streams are settled (<see cref="BranchLocks"/>).</summary>
    public void Settled(TransactionBatch batch)
    {
        if (batch.Error is { } error)
            _ending.Refused(batch, _context.Id, error);
        else
            Granted(batch, null);
    }

    public void Granted(GrantMessage message)
    {
        _scheduler.Heard(message.From);
        if (_active.Find(message.Transaction) is not { } batch)
        {
            // A lock that came after the end of its batch: nobody else would ever release it.
            _committed.SendOutcome(message.Transaction, message.From);
            return;
        }
        if (!batch.AwaitsGrant(message.From))
            return;
        _resender.Responded(message.From, batch.Id);
        if (message.Error is not null)
            _ending.Refused(batch, message.From, message.Error);
        else if (message.Targets.Length == 0)
            _ending.Restart(batch);
        else if (message.Targets.Length == batch.PartIn(message.From).Targets.Length) // else it is from before a widening
            Granted(batch, message);
    }

    public void Voted(VoteMessage message)
    {
        _scheduler.Heard(message.From);
        if (_active.Find(message.Transaction) is not { } batch)
            return;
        _resender.Responded(message.From, batch.Id);
        if (message.Refusal is not null)
            _ending.Refused(batch, message.From, message.Refusal);
        else if (batch.Voted(message.From))
            Conclude(batch);
    }

    /// <summary>A participant does not know how a transaction ended that it has locks for.</summary>
    public void Queried(QueryMessage message)
    {
        if (_active.Find(message.Transaction) is null)
            _committed.SendOutcome(message.Transaction, message.From);
    }

    /// <inheritdoc cref="CommittedTransactions.Applied"/>
    public void Applied(AppliedMessage message) => _committed.Applied(message);

    /// <summary>A participant has a new owner: what waits for the locks or the vote of an earlier one is over; what was decided is sent
    /// again.</summary>
    public void PeerUp(PartitionId peer, Epoch epoch)
    {
        _committed.Resend((_, participant) => participant == peer);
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
        _usual.Check();
        List<TransactionBatch> due = [];
        foreach (var batch in _active.All)
        {
            batch.Checks++;
            if (!batch.IsLocked && Array.TrueForAll(batch.Members, static member => member.IsWithdrawn))
                _ending.Skip(batch);
            else if (batch.Resends.IsDue())
                due.Add(batch);
            else if (batch.Resends.IsExhausted)
                _ending.Fail(batch, batch.Awaited,
                    new DaybookException(ErrorCode.NotOwner, "A partition of the transaction does not answer; nothing was written."));
        }
        due.RemoveAll(SplitIfStalled);
        _resender.Check(due);
        _committed.Resend((id, _) => id.CoordinatorEpoch < _context.Epoch || id.Number <= _checkedNumber);
        _checkedNumber = _active.LastNumber;
    }

    public void EndTurn()
    {
        if (_resender.HasOvertaken)
            _resender.ResendOvertaken(_active.All);
        _active.EndTurn();
    }

    private void Begin(ReadOnlySpan<BatchMember> members, Target[] streams)
    {
        var batch = _active.Add(members, streams);
        _scheduler.Began(batch);
        LockNext(batch);
    }

    private void Granted(TransactionBatch batch, GrantMessage? grant)
    {
        var isNext = grant is null || grant.From == batch.Locking.Partition;
        batch.Granted(grant);
        if (isNext)
            LockNext(batch);
    }

    private void LockNext(TransactionBatch batch)
    {
        if (batch.IsLocked)
        {
            Decide(batch);
            return;
        }
        ref var part = ref batch.Locking;
        part.IsAsked = true;
        if (part.Partition != _context.Id && batch.IsWidened)
            return; // all were asked at once
        if (part.Partition != _context.Id)
            SendLocks(batch);
        else if (batch.IsWidened && !_locks.TryWiden(batch, part.Targets, out _))
            _ending.Restart(batch);
        else if (_locks.Acquire(batch))
            Settled(batch);
    }

    private void Decide(TransactionBatch batch)
    {
        if (_decider.Decide(batch) is { } wider)
            Widen(batch, wider);
        else if (batch.HasReads || Array.Exists(batch.Members, static one => one.Status is MemberStatus.Accepted or MemberStatus.Rejected))
            Prepare(batch);
        else
            Conclude(batch);
    }

    /// <summary>Takes the further streams that the members need, then decides once more. It waits for none of them, so that no cycle
    /// of waits can form (invariant T10), and all partitions can be asked at once.</summary>
    private void Widen(TransactionBatch batch, Target[] streams)
    {
        if (batch.Members is [{ Request.MustRestart: true }])
        {
            _ending.Restart(batch);
            return;
        }
        batch.Widen(TransactionPart.Split(streams, _context.Map, []));
        SendLocks(batch);
        LockNext(batch);
    }

    /// <summary>Has every participant vote, even one that gets no event: its yes means that what was read there still stands.</summary>
    private void Prepare(TransactionBatch batch)
    {
        foreach (ref var part in batch.Parts)
            part.IsAwaited = part.Partition != _context.Id;
        if (batch.AwaitsVote)
            SendPrepares(batch);
        else
            Conclude(batch);
    }

    private void Conclude(TransactionBatch batch)
    {
        _usual.Add(batch);
        if (batch.HasReads)
            _reads.Answer(batch);
        _ending.Conclude(batch, _recorder.Record(batch));
    }

    /// <returns>True if that has ended the batch.</returns>
    private bool SplitIfStalled(TransactionBatch batch)
    {
        if (!_usual.IsExceededBy(batch))
            return false;
        _scheduler.Stalled(batch, batch.Awaited);
        return _ending.TrySplit(batch, batch.Awaited);
    }

    private void Resend(TransactionBatch batch)
    {
        if (batch.IsLocked)
            SendPrepares(batch);
        else
            SendLocks(batch);
    }

    private void SendLocks(TransactionBatch batch)
    {
        foreach (ref var part in batch.IsWidened ? batch.Parts : new Span<TransactionPart>(ref batch.Locking))
        {
            if (part.IsLocked || part.Partition == _context.Id)
                continue;
            part.IsAsked = true;
            _context.Outbox.Send(new LockMessage(batch.Id, part.Partition, part.Targets) { IsWider = batch.IsWidened });
        }
    }

    private void SendPrepares(TransactionBatch batch)
    {
        foreach (ref readonly var part in batch.Parts)
        {
            if (part.IsAwaited)
                _context.Outbox.Send(new PrepareMessage(batch.Id, part.Partition, part.Epoch, batch.DecidedAt, part.Proposals));
        }
    }

    /// <param name="peer">The participant.</param>
    /// <param name="next">The first epoch whose locks are still held; null when none are.</param>
    /// <param name="why">What happened to it.</param>
    private void FailThoseOf(PartitionId peer, Epoch? next, string why)
    {
        foreach (var batch in _active.All.Where(batch => batch.HasAsked(peer, next)))
            _ending.Fail(batch, peer, new DaybookException(ErrorCode.NotOwner, $"Partition {peer} {why}; nothing was written."));
    }
}
