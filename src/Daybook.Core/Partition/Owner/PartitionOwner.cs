using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// One ownership of a partition: drives a <see cref="PartitionMachine"/> from a mailbox, one turn at a time on the scheduler's threads, and
/// carries out its output. Ends with the first failure; a new ownership follows (<see cref="PartitionHost"/>).
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and late loads may still look at it.")]
internal sealed class PartitionOwner : IThreadPoolWorkItem
{
    /// <summary>The most inputs of one turn: a millisecond or two of work. The threads serve other partitions too.</summary>
    private const int MostInputs = 512;

    private static readonly TimeSpan s_preparation = TimeSpan.FromSeconds(2);

    private readonly Mailbox _mailbox = new();
    private readonly PartitionOutput _output = new();
    private readonly PartitionServices _services;
    private readonly ILease _lease;
    private readonly Action<TransactionMessage> _send;
    private readonly Action<DaybookException> _failed;
    private readonly PartitionMachine _machine;
    private readonly HandlerWatch _watch;
    private readonly RecoveryPointWriter _recoveryPoints;
    private readonly AppendsInFlight _appends;
    private readonly AppendSettled _settled = new(); // in the mailbox once at most
    private readonly EntryDurable _durable = new();
    private readonly TickTimer _ticks;
    private long _inDoubtSince;
    private int _lockWaits;
    private readonly CancellationTokenSource _ended = new();
    private DaybookException? _failure;
    private StateSizeWarning? _largeStates;
    private int _scheduled;
    private long _turn;
    private volatile bool _takenAway;
    private volatile bool _waitsForPeers;

    public PartitionOwner(
        PartitionId id, ILease lease, Journal journal, PartitionState state, PartitionServices services,
        Action<TransactionMessage> send, Action<DaybookException> failed, Action<DaybookException> warn)
    {
        var next = journal.RecoveredNext;
        (Id, Journal, _lease) = (id, journal, lease);
        (_services, _send, _failed) = (services, send, failed);
        Reads = new OwnerReads(id, journal, services, _ended.Token);
        (Feed, Progress) = (new PartitionFeed(id, journal, next, services.Scheduler), new CommandProgress(services.Time));
        if (state.Streams.Find(services.Map.OwnStreamOf(id).Value) is { Version: > 0 } own)
            OwnStreamAtTakeover = new StreamView(own.Version, own.Last, own.Snapshot, own.SnapshotVersion, null);
        var ownership = new Ownership(id, services.Map, journal.Epoch, journal.Ledger, next,
            _ => services.Ownership.IsWhole && journal.OrdersAcrossLedgers);
        _watch = new HandlerWatch();
        _machine = new PartitionMachine(new PartitionContext(ownership, state, services.Models.Now, services.Limits, _watch)
        {
            Naming = services.Models.Naming ?? BookNaming.Exact,
        });
        _recoveryPoints = new RecoveryPointWriter(journal, services.Limits.RecoveryPointEvery, Post, warn, Stop, services.Scheduler);
        _appends = new AppendsInFlight(services.Time, () => Post(_settled));
        _ticks = new TickTimer(services.Time, services.Limits.ResendAfter, () => Post(new Tick()));
        _mailbox.Post(new OwnershipBegan());
    }

    public PartitionId Id { get; }

    public Journal Journal { get; }

    /// <summary>Reads of what is durable, beside the turns.</summary>
    public OwnerReads Reads { get; }

    public PartitionFeed Feed { get; }

    public CommandProgress Progress { get; }

    /// <summary>The partition's own stream as this owner found it; null when it had no events.</summary>
    public StreamView? OwnStreamAtTakeover { get; }

    /// <summary>How long the oldest append has been waiting for the ledger, or the present turn for its end;
    /// zero when neither is.</summary>
    public TimeSpan StalledFor =>
        Volatile.Read(ref _turn) is var turn and not 0 && _services.Time.GetElapsedTime(turn) is var running && running > _appends.Waiting
        ? running
        : _appends.Waiting;

    /// <summary>How long the oldest transaction that is prepared here has been waiting for its decision; zero when none is (T11).</summary>
    public TimeSpan InDoubtFor => Volatile.Read(ref _inDoubtSince) is var since and not 0
        ? TimeSpan.FromTicks(Math.Max(1, _services.Time.GetUtcNow().UtcTicks - since))
        : TimeSpan.Zero;

    /// <summary>How many requests waited for a stream at the end of the last turn.</summary>
    public int LockWaits => Volatile.Read(ref _lockWaits);

    /// <summary>False when no transaction is under way here, and no turn that could begin one.</summary>
    public bool MayWaitForPeers => Volatile.Read(ref _turn) != 0 || _waitsForPeers;

    /// <summary>Lets the first turn begin, which takes up what was under way. Nothing that was posted before comes before that.</summary>
    public void Start() => Schedule();

    public void Post(PartitionInput input)
    {
        _mailbox.Post(input);
        if (_takenAway)
            RefuseMail();
        else
            Schedule();
    }

    /// <summary>Takes a recovery point for the next owner, unless that takes too long. The partition serves meanwhile.</summary>
    public async ValueTask PrepareToLeaveAsync()
    {
        var taken = _recoveryPoints.TakeLastAsync();
        Post(new Tick()); // it is begun at the end of a turn
        await Task.WhenAny(taken, _services.Scheduler.DelayAsync(s_preparation, _services.Time, _ended.Token)).ConfigureAwait(false);
    }

    /// <summary>Stops: everything pending is answered with <paramref name="why"/> or as in doubt.</summary>
    public void Stop(DaybookException why) => Post(new Ending(why));

    /// <summary>Ends the ownership if its thread is stuck in a handler: that command failed,
    /// the others are answered as for any failure.</summary>
    public void EndIfStuck() => EndIfInside(_services.Limits.HandlerTimeout, PartitionErrors.HandlerStuck(), stuck =>
    {
        stuck.HasHung();
        return new DaybookException(ErrorCode.HandlerFailed,
            $"The handler of command {stuck.Id}, or the serializer of its events, did not return within " +
            $"{_services.Limits.HandlerTimeout.TotalSeconds} s (option HandlerTimeout).");
    });

    /// <summary>Ends the ownership if its thread is in a handler, for a book that has been waiting for it to close.</summary>
    public void EndIfBusy() => EndIfInside(
        TimeSpan.Zero, BookClosing.Error(),
        busy => BookClosing.Error($"The book was closed while the handler of command {busy.Id} was running; nothing was written."));

    public void Execute()
    {
        try
        {
            Volatile.Write(ref _turn, _services.Time.GetTimestamp());
            Turn();
        }
        catch (OwnershipLostException)
        {
            // Somebody else has answered for this machine; nothing of it may be touched here any more.
            return;
        }
        catch (Exception e)
        {
            Fail(e as DaybookException
                ?? new DaybookException(ErrorCode.StoreFailed, $"Partition {Id} stopped on an internal error: {ExceptionText.Of(e)}", e));
            RefuseMail();
        }
        Volatile.Write(ref _turn, 0);
        Interlocked.Exchange(ref _scheduled, 0); // a full fence: a post after the look at the mailbox sees it
        if (!_mailbox.IsEmpty)
            Schedule();
    }

    private void Turn()
    {
        _mailbox.Collect(); // before the time is read: a command is never older than the answer that it follows from
        if (_failure is null)
            _machine.BeginTurn(_services.Time.GetUtcNow().UtcTicks, _services.Time.GetElapsedTime(0, _turn), _output);
        for (var taken = 0; taken < MostInputs && _mailbox.Take() is { } input; taken++)
        {
            _machine.Foresee(_mailbox.Next);
            if (input is WriteRequest)
                Progress.Begin(_turn);
            if (input is Ending ending)
                Fail(ending.Why);
            else if (_failure is { } failure)
                Refuse(input, failure);
            else if (input is AppendSettled)
                TakeSettled();
            else
                _machine.Step(input, _output);
            CarryOut();
        }
        if (_failure is null)
            EndTurn();
    }

    private void EndTurn()
    {
        _machine.EndTurn(_output);
        CarryOut();
        foreach (var message in _output.Messages) // together: each receiver then has many to deal with in one turn and one entry
            _send(message is GrantMessage or VoteMessage { IsFromMemory: true } && !_lease.IsValid ? Refused(message) : message);
        _output.Messages.Clear();
        if (_output.LargeState is not null)
            (_largeStates ??= new(_services)).Take(_output);
        if (_failure is not null)
            return;
        _waitsForPeers = _machine.NeedsTicks;
        Volatile.Write(ref _inDoubtSince, _machine.InDoubtSince);
        Volatile.Write(ref _lockWaits, _machine.LockWaits);
        if (_waitsForPeers)
            _ticks.Arm();
        _recoveryPoints.StartIfDue(_machine.Next);
    }

    /// <summary>What is sent in place of an answer from memory while the lease is not valid (invariant F4).</summary>
    private TransactionMessage Refused(TransactionMessage answer) =>
        answer is GrantMessage grant ? grant.Refused(PartitionErrors.Unsure(Id))
            : ((VoteMessage)answer).Refused(PartitionErrors.Unsure(Id));

    /// <summary>Carries out all but the messages.</summary>
    private void CarryOut()
    {
        foreach (var batch in _output.Entries)
            Append(batch);
        _output.Entries.Clear();
        if (_output.Head is { } head)
        {
            _output.Head = null;
            Feed.Advance(head);
        }
        foreach (var load in _output.Loads)
            _ = LoadAsync(load);
        _output.Loads.Clear();
        foreach (var lookup in _output.Lookups)
            _ = AnswerAsync(lookup);
        _output.Lookups.Clear();
        if (_output.NextLedgerFrom is { } next)
            _ = RollAsync(next);
        _output.NextLedgerFrom = null;
        Answer();
    }

    private void Answer()
    {
        if (_output.Replies.Count == 0)
            return;
        if (_services.Models.Now.Codec.Transforms)
            BeginAgain();
        var replies = CollectionsMarshal.AsSpan(_output.Replies);
        foreach (ref var reply in replies)
        {
            if (reply.IsFromMemory && !_lease.IsValid)
                reply = new Reply(reply.Request, PartitionErrors.Unsure(Id));
            Progress.Replied(reply, _turn);
        }
        AnswerRun.Start(_services.Scheduler, replies);
        _output.Replies.Clear();
    }

    /// <summary>Takes up anew what was refused for keys of data subjects that were not loaded. They are loaded beside the turns.</summary>
    private void BeginAgain()
    {
        var refused = _output.Replies.FindAll(static reply => reply.Answer is LoadNeededException);
        if (refused.Count == 0)
            return;
        _output.Replies.RemoveAll(static reply => reply.Answer is LoadNeededException);
        _ = Progress.EndAfterAsync(BeginAgainAsync(refused), refused);
    }

    private async Task BeginAgainAsync(List<Reply> refused)
    {
        await _services.Scheduler.YieldAsync().ConfigureAwait(false);
        try
        {
            await LoadNeededException.LoadAsync(refused.ConvertAll(static reply => (LoadNeededException)reply.Answer!),
                _ended.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (!_ended.IsCancellationRequested)
        {
            var why = e as DaybookException
                ?? new DaybookException(ErrorCode.Unavailable, $"The keys of data subjects cannot be loaded: {ExceptionText.Of(e)}", e);
            refused.ForEach(reply => AnswerRun.Start(_services.Scheduler, reply.Request, why));
            return;
        }
        catch (Exception)
        {
            // The ownership has ended, and refuses what comes now.
        }
        refused.ForEach(reply => Post(reply.Request));
    }

    private void Append(Batch batch)
    {
        if (_failure is not null)
            return;
        Feed.Offer(batch.Entry);
        var task = Journal.AppendAsync(batch.Entry.Bytes);
        if (task.IsFaulted)
            Fail(AsDaybook(task.Exception!.InnerException));
        else
            _appends.Add(task);
    }

    private void TakeSettled()
    {
        while (_appends.TryTake(out var append))
        {
            if (!append.IsCompletedSuccessfully)
            {
                Fail(AsDaybook(append.Exception?.InnerException));
                return;
            }
            _machine.Step(_durable, _output);
        }
        _appends.Await();
    }

    private async Task RollAsync(JournalOffset next)
    {
        try
        {
            await Journal.RollAsync(next, CancellationToken.None).ConfigureAwait(false);
            Post(new LedgerChanged(Journal.Ledger));
        }
        catch (Exception e)
        {
            Stop(e as DaybookException
                ?? new DaybookException(ErrorCode.StoreFailed,
                    $"The journal of partition {Id} could not go on in a new ledger: {e.Message}", e));
        }
    }

    private async Task LoadAsync(StateLoad load) => Post(await Reads.LoadAsync(load).ConfigureAwait(false));

    private async Task AnswerAsync(RecordLookup lookup) => AnswerRun.Start(_services.Scheduler, lookup.Request,
        Progress.Replied(new Reply(lookup.Request, await Reads.AnswerAsync(lookup).ConfigureAwait(false))));

    private void Schedule()
    {
        // Call after posting, which is a full fence.
        if (Volatile.Read(ref _scheduled) == 0 && Interlocked.Exchange(ref _scheduled, 1) == 0)
            _services.Scheduler.Queue(this);
    }

    /// <summary>Ends the ownership on another thread than that of its turns, which is in user code and loses the machine.</summary>
    private void EndIfInside(TimeSpan limit, DaybookException why, Func<WriteRequest, DaybookException> meaning)
    {
        if (!_watch.TakeIfStuck(limit, out var inside))
            return;
        Fail(why, inside is WriteRequest request ? new Reply(request, meaning(request)) : null);
        _takenAway = true;
        RefuseMail();
    }

    private void RefuseMail()
    {
        for (var mail = _mailbox.TakeAll(); mail is not null; mail = _mailbox.TakeAll())
        {
            while (PartitionInput.Take(ref mail) is { } input)
                Refuse(input, _failure!);
        }
    }

    private void Refuse(PartitionInput input, DaybookException failure)
    {
        if (input is Request request)
            AnswerRun.Start(_services.Scheduler, request, PartitionErrors.NothingWritten(Id, failure));
    }

    /// <param name="failure">Answers everything that is pending.</param>
    /// <param name="own">The answer of the request that has another one.</param>
    private void Fail(DaybookException failure, Reply? own = null)
    {
        if (_failure is not null)
            return;
        _failure = failure;
        _output.Messages.Clear();
        _machine.Abandon(failure, _output);
        if (own is { } reply)
        {
            _output.Replies.RemoveAll(other => other.Request == reply.Request);
            _output.Replies.Add(reply);
        }
        Answer();
        Feed.Stop(failure);
        _ticks.Dispose();
        _ended.Cancel();
        _failed(failure);
    }

    private DaybookException AsDaybook(Exception? error) => error as DaybookException
        ?? new DaybookException(ErrorCode.StoreFailed, $"An append to the journal of partition {Id} failed: {error?.Message}", error);

    /// <summary>The driver's own input: it never reaches the machine.</summary>
    private sealed class Ending(DaybookException why) : PartitionInput
    {
        public DaybookException Why { get; } = why;
    }

    /// <summary>The driver's own input: the oldest append has succeeded or failed.</summary>
    private sealed class AppendSettled : PartitionInput;
}
