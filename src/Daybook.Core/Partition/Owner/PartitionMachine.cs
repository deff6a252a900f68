using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// The owner of a partition as a pure state machine: inputs in, output out; no clock, disk, network or thread inside. It decides on
/// speculative state immediately and keeps several entries in flight; every answer waits for the entry that makes it true
/// (invariant J4). After a failed append it is thrown away, and a new one starts from what is durable.
/// </summary>
/// <remarks>A driver calls <see cref="BeginTurn"/>, <see cref="Step"/> for each input, and <see cref="EndTurn"/>, and carries out what
/// <see cref="PartitionOutput"/> holds after each call.</remarks>
internal sealed class PartitionMachine
{
    private readonly PartitionContext _context;
    private readonly Decider _decider;
    private readonly LedgerRoll _roll;
    private readonly StreamRequests _requests;
    private readonly BranchLocks _branches;
    private readonly Coordinator _coordinator;
    private readonly Participant _participant;
    private readonly Maintenance _maintenance;
    private TimeSpan? _checkedAt;

    public PartitionMachine(PartitionContext context)
    {
        _context = context;
        var recorder = new Recorder(context);
        _decider = new Decider(context, recorder);
        _roll = new LedgerRoll(context);
        _requests = new StreamRequests(context, _decider, recorder);
        _branches = new BranchLocks(context);
        _coordinator = new Coordinator(context, _branches, _decider, recorder);
        _participant = new Participant(context, _branches, _decider, recorder);
        _maintenance = new Maintenance(context);
    }

    /// <inheritdoc cref="Participant.InDoubtSince"/>
    public long InDoubtSince => _participant.InDoubtSince;

    /// <inheritdoc cref="LockTable.Waiting"/>
    public int LockWaits => _context.Locks.Waiting;

    /// <summary>True while another partition owes an answer: the machine then needs a turn at least every
    /// <see cref="PartitionLimits.ResendAfter"/>.</summary>
    public bool NeedsTicks => _coordinator.IsWaiting || _participant.IsWaiting;

    /// <summary>The offset that the next record will have.</summary>
    public JournalOffset Next => _context.Batches.Open.Entry.Next;

    /// <summary>Notes the time, and sends again what has stayed unanswered for too long.</summary>
    /// <param name="utcTicks">The time of day, which events carry. It may jump.</param>
    /// <param name="clock">A time that only goes on, from any beginning.</param>
    /// <param name="output">Takes what leaves the machine.</param>
    public void BeginTurn(long utcTicks, TimeSpan clock, PartitionOutput output)
    {
        (_context.Output, _context.Now) = (output, utcTicks);
        if (!NeedsTicks)
            _checkedAt = null;
        if (clock - (_checkedAt ??= clock) < _context.Limits.ResendAfter)
            return;
        _checkedAt = clock;
        _coordinator.SendUnanswered();
        _participant.QueryUnheard();
    }

    /// <summary>An input will follow soon: what it needs from memory may be fetched meanwhile.</summary>
    public void Foresee(PartitionInput? next)
    {
        if (next is WriteRequest write)
            _context.State.Commands.Prefetch(write.Id);
    }

    /// <summary>Deals with one input, and with all that it releases.</summary>
    public void Step(PartitionInput input, PartitionOutput output)
    {
        _context.Output = output;
        if (_roll.Holds(input))
            return;
        Take(input);
        while (true)
        {
            if (_context.Locks.TryNext(out var grant))
                Admit(grant);
            else if (_context.Again.TryDequeue(out var again))
                Decide(again.Request, again.Held);
            else
                return;
        }
    }

    /// <summary>Has the open entry written, unless it should grow first.</summary>
    public void EndTurn(PartitionOutput output)
    {
        _context.Output = output;
        _coordinator.EndTurn();
        _participant.EndTurn();
        var (open, isRolling) = (_context.Batches.Open, _roll.Continue());
        if (open.HasRecords && (isRolling || _context.Batches.InFlight == 0 || JoinsThoseInFlight(open)))
            _context.Seal();
    }

    /// <summary>
    /// The owner stops for good. What was handed to the ledger is in doubt; what was not is not written and never will be (invariant T6).
    /// </summary>
    public void Abandon(DaybookException why, PartitionOutput output)
    {
        var nothing = PartitionErrors.NothingWritten(_context.Id, why);
        foreach (var batch in _context.Batches.Pending)
        {
            foreach (var request in batch.Replies.Select(reply => reply.Request).Concat(batch.Lookups.Select(lookup => lookup.Request)))
                output.Replies.Add(new Reply(request,
                    request is WriteRequest write ? new Outcome.InDoubt(write.Id, why.Message) : nothing));
        }
        var open = _context.Batches.Open;
        var others = open.Replies.Select(reply => reply.Request)
            .Concat(open.Lookups.Select(lookup => lookup.Request))
            .Concat(_coordinator.Undecided)
            .Concat(_context.Locks.Holders.OfType<Request>())
            .Concat(_roll.Held.OfType<Request>())
            .Concat(_context.Again.Select(again => again.Request));
        foreach (var request in others)
            output.Replies.Add(new Reply(request, nothing));
        if (_requests.Broken is { } broken)
            output.Replies.Add(new Reply(broken, nothing));
    }

    /// <summary>
    /// Whether an entry leaves while others are in flight. One that nobody waits for does not. On an ordered store, messages leave when
    /// their entry is accepted, so an entry with messages never waits.
    /// </summary>
    private bool JoinsThoseInFlight(Batch open)
    {
        var hasRoom = open.IsAwaited && _context.Batches.InFlight < _context.Limits.EntriesInFlight;
        return _context.SharesOrder(_context.Id)
            ? hasRoom || open.Messages.Count > 0
            : hasRoom && open.Entry.Count >= _context.Limits.LeastPipelinedRecords;
    }

    private void Take(PartitionInput input)
    {
        switch (input)
        {
            case TransactionMessage message: Receive(message); break;
            case WriteRequest { All: { } targets } write: _coordinator.Begin(write, targets); break;
            case WriteRequest write: _requests.Begin(write, _context.State.Streams.GetOrAdd(write.First.Stream.Value)); break;
            case EntryDurable: _context.Durable(); break;
            case ReadRequest read: Read(read); break;
            case StateLoaded loaded: Loaded(loaded); break;
            case OutcomeRequest question: Find(question); break;
            case ResolutionRequest question: Find(question); break;
            case SnapshotRequest snapshot: _requests.Begin(snapshot, _context.State.Streams.GetOrAdd(snapshot.Stream.Value)); break;
            case CaptureRequest capture: _maintenance.Capture(capture); break;
            case TruncationRequest truncation: _maintenance.Plan(truncation); break;
            case KeptStreamsRequest kept: _maintenance.List(kept); break;
            case LockWaitsRequest waits: _maintenance.List(waits); break;
            case InDoubtRequest doubt: _maintenance.List(doubt, _participant); break;
            case PeerUp up: _coordinator.PeerUp(up.Peer, up.Epoch); _participant.PeerUp(up.Peer, up.Epoch); break;
            case PeerDown down: _coordinator.PeerDown(down.Peer, down.Ended); _participant.PeerDown(down.Peer, down.Ended); break;
            case LedgerAged: _roll.Begin(); break;
            case LedgerChanged changed: Continue(changed.Ledger); break;
            case ModelChanged changed: _context.Adopt(changed.Model); _decider.Forget(); break;
            case SubjectForgotten: _context.Cache.ForgetPersonalData(); break;
            case OwnershipBegan: _participant.Start(); _coordinator.Start(); break;
            case Tick: break;
            default: throw new InvalidOperationException($"No step for {input.GetType().Name}.");
        }
    }

    private void Decide(WriteRequest again, StreamHead? held)
    {
        if (held is null)
            Take(again);
        else
            _coordinator.Widen(again, held);
    }

    private void Receive(TransactionMessage message)
    {
        switch (message)
        {
            case LockMessage locks: _participant.Lock(locks); break;
            case GrantMessage grant: _coordinator.Granted(grant); break;
            case PrepareMessage prepare: _participant.Prepare(prepare); break;
            case VoteMessage vote: _coordinator.Voted(vote); break;
            case DecisionMessage decision: _participant.Resolve(decision); break;
            case AppliedMessage applied: _coordinator.Applied(applied); break;
            case QueryMessage query: _coordinator.Queried(query); break;
            default: throw new InvalidOperationException($"No step for {message.GetType().Name}.");
        }
    }

    private void Read(ReadRequest read)
    {
        if (_context.State.Streams.Find(read.Stream.Value) is not { } head)
            _context.Output.Replies.Add(new Reply(read, StreamView.Empty, IsFromMemory: true));
        else if (read.SkipsLock)
            _context.ReplyWhenDurable(read, new StreamView(head.Version, head.Last, head.Snapshot, head.SnapshotVersion, null));
        else
            _requests.Begin(read, head);
    }

    private void Find(OutcomeRequest question)
    {
        if (_context.State.Commands.Find(question.Id) is { } at)
            _context.AnswerFromRecord(question, at);
        else
            _context.Output.Replies.Add(new Reply(question, null, IsFromMemory: true));
    }

    private void Find(ResolutionRequest question)
    {
        if (_context.State.Prepared.TryGetValue(question.Transaction, out var prepared))
            _requests.Begin(question, _context.State.Streams.GetOrAdd(prepared.Writes[0].Stream.Value));
        else
            _context.ReplyWhenDurable(question, _context.Batches.Open.Entry.Next.Plus(-1));
    }

    private void Loaded(StateLoaded loaded)
    {
        var holder = LockTable.HolderOf(loaded.Head)
            ?? throw new InvalidOperationException($"Nobody waits for the state of '{loaded.Head.Name}'.");
        if (loaded.Error is null)
            _context.Cache.Put(loaded.Head, loaded.Model, loaded.State, isKnown: true);
        if (holder is Branch branch)
            Settle(branch, _branches.Loaded(branch, loaded.Error));
        else if (loaded.Error is { } error)
            _requests.Fail((Request)holder, loaded.Head, error);
        else
            _requests.Run((Request)holder, loaded.Head);
    }

    private void Admit(in LockGrant grant)
    {
        if (grant.Holder is Branch branch)
            Settle(branch, _branches.Admitted(branch, grant));
        else if (grant.Refusal is { } why)
            _context.Output.Replies.Add(new Reply((Request)grant.Holder, why));
        else
            _requests.Run((Request)grant.Holder, grant.Head);
    }

    private void Settle(Branch branch, bool isSettled)
    {
        if (!isSettled)
            return;
        if (branch is CoordinatorTransaction own)
            _coordinator.Settled(own);
        else
            _participant.Settled((ParticipantBranch)branch);
    }

    private void Continue(LedgerId ledger)
    {
        _roll.End(ledger);
        while (_roll.TryTake(out var held))
            Step(held!, _context.Output);
    }
}
