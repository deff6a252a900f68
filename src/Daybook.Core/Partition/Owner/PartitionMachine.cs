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
    private readonly Outbox _outbox;
    private readonly Decider _decider;
    private readonly LedgerRoll _roll;
    private readonly StreamRequests _requests;
    private readonly BranchLocks _branches;
    private readonly Coordinator _coordinator;
    private readonly Participant _participant;
    private readonly Maintenance _maintenance;
    private readonly HeadKeeper _heads;
    private readonly ClaimKeeper _claims;
    private TimeSpan? _checkedAt;

    public PartitionMachine(PartitionContext context)
    {
        (_context, _outbox) = (context, context.Outbox);
        var recorder = new Recorder(context);
        _decider = new Decider(context, recorder);
        _roll = new LedgerRoll(context);
        _requests = new StreamRequests(context, _decider, recorder);
        _branches = new BranchLocks(context);
        _coordinator = new Coordinator(context, _branches, _decider, recorder);
        _participant = new Participant(context, _branches, _decider, recorder);
        _maintenance = new Maintenance(context);
        _heads = new HeadKeeper(context);
        _claims = new ClaimKeeper(context, recorder);
    }

    /// <inheritdoc cref="Participant.InDoubtSince"/>
    public long InDoubtSince => _participant.InDoubtSince;

    /// <summary>How many wait for a stream, at its lock or behind a batch.</summary>
    public int LockWaits => _context.Locks.Waiting + _coordinator.Queued;

    /// <summary>The commands that it has recorded.</summary>
    public CommandCounts Commands => _decider.Counts;

    /// <summary>True while another partition owes an answer: the machine then needs a turn at least every
    /// <see cref="PartitionLimits.ResendAfter"/>.</summary>
    public bool NeedsTicks => _coordinator.IsWaiting || _participant.IsWaiting;

    /// <summary>Whether no transaction is in flight here, and every record is durable.</summary>
    public bool IsSettled => !NeedsTicks && _context.Batches.Last is null;

    /// <inheritdoc cref="HeadKeeper.IsDue"/>
    public bool IsFlushDue => _heads.IsDue;

    public PartitionMemory Memory => new(
        _context.State.Commands.Bytes, _context.Cache.Bytes, _context.Batches.BytesInFlight, _context.State.Streams.Changes.Heads);

    /// <summary>The offset that the next record will have.</summary>
    public JournalOffset Next => _context.Batches.Open.Entry.Next;

    /// <summary>Notes the time, and sends again what has stayed unanswered for too long.</summary>
    /// <param name="utcTicks">The time of day, which events carry. It may jump.</param>
    /// <param name="clock">A monotonic time.</param>
    /// <param name="output">Takes what leaves the machine.</param>
    public void BeginTurn(long utcTicks, TimeSpan clock, PartitionOutput output)
    {
        (_outbox.Output, _context.Now) = (output, utcTicks);
        _context.Guard?.Clock = clock;
        if (!NeedsTicks)
            _checkedAt = null;
        if (clock - (_checkedAt ??= clock) < _context.Limits.ResendAfter)
            return;
        _checkedAt = clock;
        _coordinator.SendUnanswered();
        _participant.QueryUnheard();
    }

    /// <inheritdoc cref="StateCache.KeepWithin"/>
    public void CacheWithin(StateAllowance allowance) => _context.Cache.KeepWithin(allowance);

    /// <summary>Adopts another share of the memory. Commands and heads beyond it leave once the indexes have them.</summary>
    public void Resize(PartitionLimits limits, int commandWindow)
    {
        _context.Limits = limits;
        _context.Cache.Probation = limits.StatesOnProbation;
        _context.History.Resize(commandWindow);
        _heads.Resize();
    }

    /// <inheritdoc cref="StateCache.Shrink"/>
    public bool ShrinkCache()
    {
        var hasMore = _context.Cache.Shrink();
        if (!hasMore)
            _heads.Compact();
        return hasMore;
    }

    /// <inheritdoc cref="InputPrefetch.Commands"/>
    public void Prefetch(PartitionInput? inputs, int most) => InputPrefetch.Commands(_context.State, _context.Guard, inputs, most);

    /// <summary>Deals with one input, and with all that it releases.</summary>
    public void Step(PartitionInput input, PartitionOutput output)
    {
        _outbox.Output = output;
        Process(input);
    }

    /// <summary>Has the open entry written, unless it should grow first.</summary>
    public void EndTurn(PartitionOutput output)
    {
        _outbox.Output = output;
        while (_coordinator.HasGathered && !_roll.IsUnderWay)
        {
            _coordinator.StartGathered();
            RunReleased();
        }
        _coordinator.EndTurn();
        _participant.EndTurn();
        var isRolling = _roll.Continue();
        if (_context.Batches.Open.HasRecords && (isRolling || _outbox.IsOpenBatchDue()))
            _context.Seal();
        output.NeedsFlush |= isRolling;
    }

    /// <summary>Replies to every request in the machine, for an owner that stops for good (invariant T6).</summary>
    public void Abandon(DaybookException why, PartitionOutput output)
    {
        var nothingWritten = PartitionErrors.NothingWritten(_context.Id, why);
        _outbox.Output = output;
        _outbox.Abandon(why, nothingWritten);
        Request?[] waiting =
        [
            .. _coordinator.Undecided,
            .. _context.Locks.Holders.Select(holder => holder.Request),
            .. _roll.Held.OfType<Request>(),
            .. _context.PendingRedecisions.Select(pending => pending.Request),
            .. _heads.Held,
            .. _context.AwaitingLoad,
            .. _context.History.Parked,
            _requests.Running,
        ];
        foreach (var request in waiting.OfType<Request>())
            _outbox.Fail(request, nothingWritten);
    }

    private void Process(PartitionInput input)
    {
        if (_roll.Holds(input) || (input is WriteRequest write && _heads.Holds(write)))
            return;
        Take(input);
        RunReleased();
    }

    private void RunReleased()
    {
        while (true)
        {
            if (_context.Locks.TryNext(out var grant))
                Admit(grant);
            else if (_context.PendingRedecisions.TryDequeue(out var pending))
                Redecide(pending.Request, pending.Held);
            else if (_coordinator.TryBeginNext())
                continue;
            else if (_heads.Take() is { } held)
                Begin(held);
            else
                return;
        }
    }

    private void Take(PartitionInput input)
    {
        switch (input)
        {
            case WriteRequest write: Begin(write); break;
            case TransactionMessage message: Receive(message); break;
            case EntryDurable: _outbox.OnEntryDurable(); _context.Cache.Durable = _context.Batches.Durable; break;
            case ReadRequest read: Read(read); break;
            case MomentRequest read when _context.Gate.Hides(read.Targets[0].Stream.Value): Refuse(read); break;
            case MomentRequest read: _coordinator.Begin(read); break;
            case ConfirmRequest request: _coordinator.Confirm(request); break;
            case StateLoaded loaded: Loaded(loaded); break;
            case TransformLoaded loaded: Loaded(loaded); break;
            case CommandLoaded loaded: Loaded(loaded); break;
            case IndexChanged changed: _context.History.Adopt(changed); break;
            case UnindexedRequest request: _context.History.Plan(request); break;
            case OutcomeRequest request: _context.History.Find(request); break;
            case LocateRequest request: _context.History.Find(request); break;
            case ClaimRequest request: _claims.Take(request); break;
            case ResolutionRequest request: Find(request); break;
            case SnapshotRequest snapshot when _context.Gate.Hides(snapshot.Stream.Value): Refuse(snapshot); break;
            case SnapshotRequest snapshot: _requests.Begin(snapshot, _context.HeadOf(snapshot.Stream)); break;
            case CaptureRequest capture: _maintenance.Capture(capture); break;
            case TruncationRequest truncation: _maintenance.Plan(truncation); break;
            case FlushRequest flush: _heads.Capture(flush); break;
            case HeadsChanged changed: _heads.Adopt(changed); break;
            case FlushesPause: _heads.Fail(); break;
            case PlacesRequest places: _heads.Find(places); break;
            case MilestonesRequest milestones: _heads.Find(milestones); break;
            case ListRequest list: _heads.List(list); break;
            case StreamWorkRequest request: Find(request); break;
            case IInspection inspection: inspection.Run(new PartitionInspector(_context, _coordinator, _participant), _outbox); break;
            case PeerUp up: _coordinator.PeerUp(up.Peer, up.Epoch); _participant.PeerUp(up.Peer, up.Epoch); break;
            case PeerDown down: _coordinator.PeerDown(down.Peer, down.Ended); _participant.PeerDown(down.Peer, down.Ended); break;
            case LedgerAged: _roll.Begin(); break;
            case LedgerChanged changed: Continue(changed.Ledger); break;
            case ModelChanged changed: _context.Adopt(changed.Model); _decider.Forget(); break;
            case DependencyChanged: _context.Cache.Invalidate(); break;
            case OwnershipBegan: _participant.Start(); _coordinator.Start(); break;
            case Tick: break;
            default: throw new InvalidOperationException($"No step for {input.GetType().Name}.");
        }
    }

    private void Begin(WriteRequest write)
    {
        write.CheckedAt = CommandHistory.Unchecked;
        write.BeginAttempt();
        if (_context.Skips(write))
            return;
        Dispatch(write);
    }

    private void Dispatch(WriteRequest write)
    {
        if (write.All is { } targets)
            _coordinator.Begin(write, targets);
        else
            _requests.Begin(write, _context.HeadOf(write.First.Stream));
    }

    private void Refuse(Request ofHiddenStream) => _outbox.Fail(ofHiddenStream, _context.Gate.HiddenError());

    private void Redecide(WriteRequest request, StreamHead? held)
    {
        if (held is null)
            Take(request);
        else
            _coordinator.Widen(request, held);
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
            case BundleMessage bundle: Receive(bundle.Messages); break;
            default: throw new InvalidOperationException($"No step for {message.GetType().Name}.");
        }
    }

    private void Receive(List<TransactionMessage> messages)
    {
        foreach (var message in messages)
            Receive(message);
    }

    private void Read(ReadRequest read)
    {
        var head = _context.State.Streams.Find(read.Stream.Value);
        var isHidden = _context.Gate.Hides(read.Stream.Value) || (_context.Tombstones.Has(read.Stream.Value) && !read.ShowsDeleted);
        if ((head is null && !_context.State.Heads.MayContain(read.Stream.Value)) || isHidden)
            _outbox.ReplyFromMemory(read, StreamView.Empty);
        else if (read.SkipsLock && head is { IsResolved: true }) // whoever holds a lock and needs this read has resolved the head
            _outbox.ReplyWhenDurable(read, head.ViewWith(null));
        else
            _requests.Begin(read, _context.HeadOf(read.Stream));
    }

    private void Find(ResolutionRequest request)
    {
        if (_context.State.Prepared.TryGetValue(request.Transaction, out var prepared))
            _requests.Begin(request, _context.HeadOf(prepared.Writes[0].Stream));
        else
            _outbox.ReplyFromAllMemory(request, _context.Batches.Open.Entry.Next.Plus(-1));
    }

    private void Find(StreamWorkRequest request)
    {
        var isBusy = _coordinator.Undecided.OfType<WriteRequest>().Any(write => request.Includes(write.First.Stream))
            || _context.Cache.Hot.Any(head => head.IsLocked && request.Includes(new StreamId(head.Name)));
        _outbox.ReplyFromAllMemory(request, isBusy);
    }

    private void Loaded(StateLoaded loaded)
    {
        var holder = _context.Locks.HolderOf(loaded.Head);
        if (holder.IsNobody)
            throw new InvalidOperationException($"No request is waiting for the state of '{loaded.Head.Name}'.");
        if (loaded.Error is null)
            _context.Adopt(loaded);
        if (holder.Branch is { } branch)
            Settle(branch, _branches.Loaded(branch, loaded.Error));
        else if (loaded.Error is { } error)
            _requests.Fail(holder.Request!, loaded.Head, error);
        else
            _requests.Run(holder.Request!, loaded.Head);
    }

    private void Loaded(TransformLoaded loaded)
    {
        foreach (var (request, _) in loaded.Loads)
        {
            _context.AwaitingLoad.Remove(request);
            if (loaded.Error is { } error)
                _outbox.Fail(request, error);
            else
                _context.PendingRedecisions.Enqueue((request, null));
        }
    }

    private void Loaded(CommandLoaded loaded)
    {
        if (_context.History.Loaded(loaded) is not { } write)
            return;
        if (loaded.Load.Held is { } head)
            _requests.Run(write, head);
        else
            Dispatch(write);
    }

    private void Admit(in LockGrant grant)
    {
        if (grant.Holder.Branch is { } branch)
            Settle(branch, _branches.Admitted(branch, grant));
        else if (grant.Refusal is { } why)
            _context.History.Fail(grant.Holder.Request!, why);
        else
            _requests.Run(grant.Holder.Request!, grant.Head);
    }

    private void Settle(Branch branch, bool isSettled)
    {
        if (isSettled && branch is TransactionBatch own)
            _coordinator.Settled(own);
        else if (isSettled && branch is ParticipantBranch other)
            _participant.Settled(other);
    }

    private void Continue(LedgerId ledger)
    {
        _roll.End(ledger);
        while (_roll.TryTake(out var held))
            Process(held!);
    }
}
