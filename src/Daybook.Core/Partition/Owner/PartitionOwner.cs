using System.Diagnostics.CodeAnalysis;
using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// One ownership of a partition: drives a <see cref="PartitionMachine"/> from a mailbox, one turn at a time on the scheduler's threads, and
/// carries out its output. Ends with the first failure; a new ownership follows (<see cref="PartitionHost"/>).
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and late loads may still look at it.")]
[Unsupervised("The commit path: each result or error is posted to the machine.")]
internal sealed class PartitionOwner : IThreadPoolWorkItem
{
    /// <summary>The most inputs of one turn: a millisecond or two of work. The threads serve other partitions too.</summary>
    private const int MostInputs = 512;

    private static readonly TimeSpan s_preparation = TimeSpan.FromSeconds(2);

    private readonly Mailbox _mailbox = new();
    private readonly PartitionOutput _output = new();
    private readonly PartitionServices _services;
    private readonly CommandWindow _window;
    private readonly HeadChanges _changes;
    private readonly OutputSender _sender;
    private readonly OwnerGauges _gauges;
    private readonly OwnerMemory _memory;
    private readonly Action<DaybookException> _failed;
    private readonly PartitionMachine _machine;
    private readonly HandlerWatch _watch;
    private readonly RecoveryPointWriter _recoveryPoints;
    private readonly TransactionDrain _drain;
    private readonly EntryWriter _entries;
    private readonly AppendSettled _settled = new(); // in the mailbox once at most
    private readonly EntryDurable _durable = new();
    private readonly TickTimer _ticks;
    private readonly CommandDeadlines _deadlines;
    private readonly CancellationTokenSource _ended = new();
    private DaybookException? _failure;
    private StateSizeWarning? _largeStates;
    private int _scheduled;
    private volatile bool _takenAway;

    public PartitionOwner(
        PartitionId id, ILease lease, Journal journal, PartitionState state, IndexWorker index, HeadWorker heads, PartitionIds? ids,
        PartitionServices services, Action<TransactionMessage> send, Action<DaybookException> failed)
    {
        var next = journal.RecoveredNext;
        (Id, Journal, Index, _window, _services, _failed) = (id, journal, index, state.Commands, services, failed);
        (Heads, _changes) = (heads, state.Streams.Changes);
        (_sender, _gauges) = (new OutputSender(id, lease, services, send), new OwnerGauges(services.Time));
        Reads = new OwnerReads(id, journal, index.Runs, heads, services, Post, _ended.Token);
        Summaries = new SummaryWorker(this, services);
        Feed = new PartitionFeed(id, journal, next, services.Scheduler, Summaries.Source) { Fenced = Stop, Lease = lease };
        if (state.Streams.Find(services.Map.OwnStreamOf(id).Value) is { Version: > 0 } own)
            OwnStreamAtTakeover = own.ViewWith(null);
        var ownership = new Ownership(id, services.Map, journal.Epoch, journal.Ledger, next,
            _ => services.Ownership.IsWhole && journal.OrdersAcrossLedgers)
        {
            CanDefer = journal.Deferring is not null, Ids = ids,
        };
        _watch = new HandlerWatch();
        _machine = new PartitionMachine(new PartitionContext(ownership, state, services.Models.Now, services.Limits, _watch)
        {
            Claims = services.Models.Claims,
            Naming = services.Models.Naming ?? BookNaming.Exact, Gate = services.Gate, Timers = services.Features.Find<IPendingTimers>(),
            Tombstones = services.Tombstones,
            RecordsSources = () => ResultSources.AreAllowedIn(journal.Manifest),
        });
        _recoveryPoints = new RecoveryPointWriter(
            journal, services.Limits, Post, Stop, services.Jobs, services.Logging.CreateLogger(LogCategories.Partitions), Ended)
        {
            Partition = id, IsStopping = () => _failure is not null,
            FlushHeads = heads.FlushAsync,
        };
        _drain = new TransactionDrain(services);
        _memory = new OwnerMemory(services.Memory, this, state);
        Sequencer = new JournalSequencer(services.Sequencer, journal, Feed, services.Scheduler);
        _entries = new EntryWriter(journal, Sequencer, Feed, index.Appended, new AppendsInFlight(services.Time, () => Post(_settled)));
        _ticks = new TickTimer(services.Time, services.Limits.ResendAfter, () => Post(new Tick()));
        _deadlines = new CommandDeadlines(id, services, () => Post(new Tick()));
        _mailbox.Post(new OwnershipBegan());
        journal.Outdated = Stop;
    }

    public PartitionId Id { get; }

    public Journal Journal { get; }

    public IndexWorker Index { get; }

    public HeadWorker Heads { get; }

    public PartitionMemory Memory => _machine.Memory;

    public OldestCommand OldestCommand => field ??= new(this, _services.Time);

    /// <summary>Reads of what is durable, outside the turns.</summary>
    public OwnerReads Reads { get; }

    public PartitionFeed Feed { get; }

    /// <summary>The end of all that any owner has acknowledged so far; null unless the lease is valid (invariant F4).</summary>
    public JournalOffset? LeasedHead => Feed is { Lease.IsValid: true, IsStopped: false } ? Feed.Head : null;

    public JournalSequencer Sequencer { get; }

    public SummaryWorker Summaries { get; }

    /// <summary>Is cancelled when the ownership ends.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <inheritdoc cref="PartitionMap.OwnStreamOf"/>
    public StreamId OwnStream => _services.Map.OwnStreamOf(Id);

    /// <summary>The partition's own stream as this owner found it; null when it had no events.</summary>
    public StreamView? OwnStreamAtTakeover { get; }

    /// <inheritdoc cref="OwnerGauges.MayWaitForPeers"/>
    public bool MayWaitForPeers => _gauges.MayWaitForPeers;

    public PartitionStatus Status() => new(Id, Journal.Epoch, Feed.Head, new[] { _gauges.InTurnFor, _entries.Waiting }.Max(), null)
    {
        Commands = new OwnerCounts(Journal.Epoch, _gauges.Commands),
        InDoubtFor = _gauges.InDoubtFor,
        LockWaits = _gauges.LockWaits,
        CommandsWaitingFor = _sender.Progress.WaitingFor,
    };

    /// <summary>Schedules the first turn, which resumes the transactions in flight before it handles any other input.</summary>
    public void Start()
    {
        Index.Start(this);
        Heads.Start(this);
        Schedule();
    }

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
        var taken = Task.WhenAll(_recoveryPoints.TakeLastAsync(), Summaries.LeaveAsync());
        Post(new Tick()); // it is begun at the end of a turn
        await Task.WhenAny(taken, _services.Scheduler.DelayAsync(s_preparation, _services.Time, _ended.Token)).ConfigureAwait(false);
    }

    /// <inheritdoc cref="RecoveryPointWriter.Demand"/>
    public void DemandRecoveryPoint()
    {
        _recoveryPoints.Demand();
        Post(new Tick());
    }

    /// <summary>Takes the next recovery point early if that saves the next opening enough. Otherwise it stores the dirty heads, whose
    /// states the next owner would have to fold.</summary>
    public Task PrepareToCloseAsync() =>
        _recoveryPoints.IsDueAtClose(Feed.Head, _window.Count) ? PrepareToLeaveAsync().AsTask()
        : _changes.Added - _changes.Released < RecoveryPointWriter.FewAtClose ? Summaries.LeaveAsync()
        : Task.WhenAny(
            Task.WhenAll(Heads.TryFlushAsync(), Summaries.LeaveAsync()),
            _services.Scheduler.DelayAsync(s_preparation, _services.Time, _ended.Token));

    /// <summary>Takes no new commands, and waits a limited time until its transactions are complete and durable. Stop it
    /// afterwards.</summary>
    /// <returns>False if transactions are left.</returns>
    public async Task<bool> SettleAsync()
    {
        await _drain.RunAsync(this).ConfigureAwait(false);
        return !_gauges.WaitsForPeers;
    }

    /// <summary>Stops: everything pending is answered with <paramref name="why"/> or as in doubt.</summary>
    public void Stop(DaybookException why) => Post(new OwnershipEnding(why));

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
            Turn(_gauges.TurnStarted = _services.Time.GetTimestamp());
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
        _gauges.TurnStarted = 0;
        Interlocked.Exchange(ref _scheduled, 0); // a full fence: a post after the look at the mailbox sees it
        if (!_mailbox.IsEmpty)
            Schedule();
    }

    private void Turn(long now)
    {
        _mailbox.Collect(); // before the time is read: a command is never older than the answer that it follows from
        var clock = _services.Time.GetElapsedTime(0, now);
        if (_failure is null)
        {
            _memory.BeginTurn(_machine);
            _deadlines.BeginTurn(new Instant(clock));
            _machine.BeginTurn(Microseconds.Now(_services.Time), clock, _output);
            _machine.Prefetch(_mailbox.Next, MostInputs);
        }
        var taken = 0;
        for (; taken < MostInputs && _mailbox.Take() is { } input; taken++)
        {
            if (input is WriteRequest command)
            {
                _sender.Progress.BeginInTurn(now);
                _deadlines.Add(command, new Instant(clock));
            }
            if (input is OwnershipEnding ending)
                Fail(ending.Why);
            else if (_failure is { } failure)
                Refuse(input, failure);
            else if (input is AppendSettled)
                TakeSettled();
            else if (_drain.Refuses(input))
                TurnAway(input);
            else
                _machine.Step(input, _output);
            if (!_output.HasNothingDue)
                CarryOut();
        }
        if (_failure is null)
            EndTurn(taken);
    }

    private void EndTurn(int inputs)
    {
        _machine.EndTurn(_output);
        CarryOut();
        if (_output.NeedsFlush || _drain.HasBegun)
            Journal.Deferring?.Flush();
        _output.NeedsFlush = false;
        _sender.Send(_output.Messages);
        if (_output.Loads.Count > 0)
            Reads.Load(_output.Loads);
        _output.Loads.Clear();
        if (_output.LargeState is not null)
            (_largeStates ??= new(_services)).Take(_output);
        if (_failure is not null)
            return;
        _memory.EndTurn(_machine, inputs);
        _gauges.Publish(_machine);
        _drain.EndTurn(_machine);
        if (_machine.NeedsTicks)
            _ticks.Arm();
        _deadlines.EndTurn();
        _recoveryPoints.StartIfDue(_machine.Next);
        Index.EndTurn(_window, _machine.Next);
        if (_machine.IsFlushDue)
            Heads.Wake();
        Summaries.EndTurn();
    }

    /// <summary>Carries out all but the messages and the loads of states, which go together at the end of the turn.</summary>
    private void CarryOut()
    {
        foreach (var batch in _output.Entries)
        {
            if (_failure is null)
                Summaries.Offer(batch.Entry);
            if (_failure is null && _entries.Append(batch) is { } error)
                Fail(error);
        }
        _output.Entries.Clear();
        if (_output.Head is { } head)
        {
            _output.Head = null;
            Feed.Advance(head);
        }
        if (_output.TransformLoads.Count > 0)
            _ = PostAsync(Reads.LoadAsync([.. _output.TransformLoads]));
        _output.TransformLoads.Clear();
        foreach (var load in _output.CommandLoads)
            _ = PostAsync(Reads.LoadAsync(load));
        _output.CommandLoads.Clear();
        foreach (var lookup in _output.Lookups)
            _ = _sender.SendAsync(Reads.AnswerAsync(lookup));
        _output.Lookups.Clear();
        if (_output.NextLedgerFrom is { } next)
            _ = PostAsync(_entries.RollAsync(next));
        _output.NextLedgerFrom = null;
        _sender.Send(_output.Replies, _gauges.TurnStarted);
    }

    private void TakeSettled()
    {
        DaybookException? error;
        while (_entries.TryTakeDurable(out error))
            _machine.Step(_durable, _output);
        if (error is not null)
            Fail(error);
    }

    private async Task PostAsync<TInput>(Task<TInput> work)
        where TInput : PartitionInput => Post(await work.ConfigureAwait(false));

    private void Schedule()
    {
        // Call after posting, which is a full fence.
        if (Volatile.Read(ref _scheduled) == 0 && Interlocked.Exchange(ref _scheduled, 1) == 0)
            _services.Scheduler.Queue(this);
    }

    /// <summary>Ends the ownership on another thread than that of its turns, which is in user code and loses the machine.</summary>
    private void EndIfInside(TimeSpan limit, DaybookException why, Func<WriteRequest, DaybookException> errorFor)
    {
        if (!_watch.TakeIfStuck(limit, out var inside))
            return;
        Fail(why, inside is WriteRequest request ? new Reply(request, errorFor(request)) : null);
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

    /// <summary>A coordinator that is refused a lock aborts its attempt.</summary>
    private void TurnAway(PartitionInput input)
    {
        if (input is LockMessage locks)
            _output.Messages.Add(locks.RefusedBy(PartitionErrors.NoOwner(Id, PartitionErrors.Moves())));
        else
            Refuse(input, PartitionErrors.Moves());
    }

    private void Refuse(PartitionInput input, DaybookException failure)
    {
        if (input is Request request)
            AnswerRun.Start(_services.Scheduler, new Reply(request, PartitionErrors.NothingWritten(Id, failure)));
    }

    /// <param name="failure">Why the ownership ends.</param>
    /// <param name="own">A reply that replaces the general one for its request.</param>
    private void Fail(DaybookException failure, Reply? own = null)
    {
        if (_failure is not null)
            return;
        _failure = failure;
        Index.Dispose();
        Heads.Dispose();
        _memory.Dispose();
        _output.Messages.Clear();
        _machine.Abandon(failure, _output);
        if (own is { } reply)
        {
            _output.Replies.RemoveAll(other => other.Request == reply.Request);
            _output.Replies.Add(reply);
        }
        _sender.Send(_output.Replies, _gauges.TurnStarted);
        Feed.Stop(failure);
        Journal.Outdated = null; // the stopped feed keeps the journal, which must not keep this owner with its states and plugins
        _ticks.Dispose();
        _deadlines.Dispose();
        _ended.Cancel();
        _failed(failure);
    }
}
