using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// The batches of a side effect on one partition. Applying a batch hands it over, so the runner's checkpoint only says where to read.
/// The run's <see cref="EffectProgress"/> says what is finished.
/// </summary>
internal sealed class EffectBatches : FeedBatches, IEffectCursor
{
    private readonly EffectRun _run;
    private readonly PartitionEffect _effect;
    private bool _hasBegun;
    private volatile StrongBox<int>? _skippedAtPause; // set once a paused run has started
    private EffectTurns? _turns;
    private CommandTurns? _commands;
    private RewindableRun? _rewindable;

    public EffectBatches(RunnerSetup setup, SideEffect effect)
        : base(setup, setup.Site.Feed)
    {
        _run = new EffectRun(effect, setup, new RunnerStatus(this, Feed, AttemptsState.KeyOf(effect.Id.Name, Feed.Partition)));
        _effect = effect.On(_run);
        Audience = Audience with { SkipsHistory = effect.Start == ReactionStart.Now };
        Limit = (effect.BatchRecords, effect.BatchParts);
        Journals = setup.Site.Incomplete is null ? null : setup.Context.Site.Index().Owners;
        if (Journals is not null && IsReactionInOrder)
            Audience = Audience.InOrderOf(Journals.Map.Count);
    }

    /// <summary>The other partitions; null outside a book.</summary>
    private IPartitionClient? Journals { get; }

    public override RunnerStatus Status => _run.Status;

    public override long Behind => Feed.Head.Value - _run.Progress.Checkpoint.Value;

    public override (JournalOffset Checkpoint, int Skipped)? Finished =>
        _skippedAtPause is { } skipped ? (PausedAt, skipped.Value) : _run.Progress.Finished;

    JournalOffset IEffectCursor.Next => Next;

    private bool IsReactionInOrder => _run.Effect.InOrder && _effect is ReactionWindow;

    private ProjectionOrder View =>
        IsReactionInOrder ? ProjectionOrder.ByCommand : ProjectionOrder.ByRecord;

    private JournalOffset PausedAt => _run.Progress.Stored.InBook?.Current.Next ?? _run.Progress.Stored.InSink;

    private bool IsOff => _run.Context.Book?.Switch is { IsOff: true };

    public override string? ActivityOf(RunnerAct act) =>
        IsOff ? null
        : act is RunnerAct.Start or RunnerAct.Wait ? "claiming the partition"
        : Behind > 0 && Setup.Pause is null ? "handling events"
        : null;

    public override ProjectionStatus Describe(ProjectionStatus status) =>
        Explain(_run.Effect.InOrder ? status with { Order = View } : status);

    private ProjectionStatus Explain(ProjectionStatus status) => status.State switch
    {
        ProjectionState.Retrying or ProjectionState.Parked when _effect.Remark is { } remark =>
            status with { Error = $"{status.Error} ({remark})" },
        ProjectionState.Starting when IsOff =>
            status with { Checkpoint = _run.Progress.Stored.InSink, Error = SideEffectSwitch.Reason, IsOff = true, IsOverdue = false },
        ProjectionState.CatchingUp or ProjectionState.Running when _effect.Trouble is var (reason, lasting) => status with
        {
            State = ProjectionState.Retrying,
            Error = reason,
            Code = ErrorCode.Unavailable,
            IsOverdue = _run.Context.IsOverdue(lasting),
        },
        _ => status,
    };

    public override ValueTask<IProjectionCheckpoint> WaitAsync(BuildTarget target, CancellationToken cancellationToken) =>
        IsOff ? throw SideEffectSwitch.Refusal() : base.WaitAsync(target, cancellationToken);

    public override async Task RunAsync(Func<CancellationToken, Task> steps, CancellationToken stop)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Setup.Ending = ending.Token;
        if (_run.Effect.InOrder && Journals is not null)
            _turns = _run.Effect.Turns[Feed.Partition] = new EffectTurns(_run, Journals);
        _run.Failures.Changed += () =>
        {
            if (_run.Failures.Worst?.State == ProjectionState.Stopped)
                _run.Context.Scheduler.Interrupt(ending);
        };
        if (Feed is PartitionFeed owned)
            _run.Job.Attach(WatchOwnerAsync(owned));
        try
        {
            await steps(ending.Token).ConfigureAwait(false);
        }
        finally
        {
            await _run.Context.Scheduler.CancelAsync(ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public override async ValueTask<RunnerInput> StartAsync(CancellationToken stop)
    {
        var (stored, checkpoint) = (_run.Progress.Stored, await _run.Progress.Stored.ClaimAsync(stop).ConfigureAwait(false));
        NoteStart(null); // the rest may wait for the book
        await _effect.PrepareAsync(stop).ConfigureAwait(false);
        _run.Effect.NoteStarted(Feed.Partition);
        if (Setup.Pause is not null)
            return await StartPausedAsync(checkpoint, stop).ConfigureAwait(false);
        OfferRewinds();
        if (_run.Context.Book?.Switch is { } held)
            await held.WaitUntilOnAsync(stop).ConfigureAwait(false);
        Status.Refresh(); // it may have been off
        if (!_hasBegun)
        {
            await stored.CheckAsync(checkpoint, stop).ConfigureAwait(false);
            checkpoint = _run.Context.Book?.Recovery()?.Pass(Feed, _run.Effect.Id, checkpoint) ?? checkpoint;
            checkpoint = await Substitutes.PassAsync(_run, checkpoint, stop).ConfigureAwait(false);
            _run.Progress.Begin(checkpoint, await stored.SkippedAsync(stop).ConfigureAwait(false));
            _hasBegun = true;
        }
        Next = await _effect.ResumeAsync(stop).ConfigureAwait(false);
        if (_turns is { Requests: null } && Journals!.Map.Count > 1 && _effect is ReactionWindow window && Feed is PartitionFeed owned)
        {
            _turns.Requests = new BranchRequests(_run, new CommitSearch(_run, owned, Journals));
            _commands = new CommandTurns(_run, owned, _turns, this, new EarlyBranches(_run, this, window));
        }
        return new RunnerInput.Started(new OffsetCheckpoint(Next), Next >= Feed.Head);
    }

    public override void NoteStart(Exception? failure)
    {
        _run.Context.Claims?.Tried(_run.Effect.Id, _run.Effect.Checkpoints is not null, failure);
        if (failure is not null && (_run.Progress.Stored.InBook is not null || ProjectionFailures.Of(failure) != FailureKind.Retry))
            _run.Effect.NoteStarted(Feed.Partition); // its status shows the failure
    }

    /// <summary>Starts again if effects were lost.</summary>
    public override async ValueTask<RunnerInput> ReadAsync(CancellationToken wait, CancellationToken stop)
    {
        var loss = _effect.Loss;
        using var either = loss.CanBeCanceled ? CancellationTokenSource.CreateLinkedTokenSource(loss, stop) : null;
        try
        {
            loss.ThrowIfCancellationRequested();
            return await base.ReadAsync(either?.Token ?? stop, stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (loss.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            return new RunnerInput.Paused();
        }
    }

    public override async Task<RunnerInput> ApplyAsync(IProjectionCheckpoint until, RoundMember? member, CancellationToken stop)
    {
        if (_commands is not null)
            await _commands.TakeAsync(Last.Events, until.Sum, stop).ConfigureAwait(false);
        else if (_turns is null)
            await HandOverAsync(BatchDecoder.Before(Last.Events, until.Sum), until.Sum, stop).ConfigureAwait(false);
        while (_turns is not null && Next < until.Sum)
            await TakeTurnAsync(_turns, until.Sum, stop).ConfigureAwait(false);
        MoveTo(until.Sum);
        return new RunnerInput.Applied();
    }

    public override async ValueTask EndAsync()
    {
        if (_rewindable is not null)
            await _rewindable.EndAsync().ConfigureAwait(false);
        await base.EndAsync().ConfigureAwait(false);
        await _effect.DisposeAsync().ConfigureAwait(false);
        await _run.Progress.EndAsync().ConfigureAwait(false);
    }

    public override void Close() => _run.Effect.NoteStarted(Feed.Partition);

    public async ValueTask<List<ProjectedEvent>> ReadRecordAsync(JournalOffset offset, CancellationToken stop)
    {
        if (offset < Last.Next && Last.Poison is null)
            return Last.Events[BatchDecoder.CountBefore(Last.Events, offset)..BatchDecoder.CountBefore(Last.Events, offset.Plus(1))];
        var skipped = new HashSet<(StreamId, StreamVersion)>();
        while (true)
        {
            var decoded = await FetchRecordAsync(offset, each => skipped.Contains((each.Stream, each.Version)), stop).ConfigureAwait(false);
            if (decoded.Poison is null)
            {
                if (_run.Failures.Clear(_commands!, offset.Plus(1)))
                    _run.Changed();
                return decoded.Events;
            }
            var failure = _run.Failures.Add(_commands!, decoded.Poison, offset);
            if (await _run.Failures.WaitAsync(failure).ConfigureAwait(false) == Resumption.Skipped)
                skipped.Add((failure.Recorded!.Stream, failure.Recorded.Version));
        }
    }

    public async ValueTask HandOverAsync(IReadOnlyList<ProjectedEvent> events, JournalOffset next, CancellationToken stop)
    {
        var batch = new ProjectionBatch(Feed.Partition, Epoch, Next, next, events);
        await ConsumerThreads.CallAsync(_run.Context.Scheduler, () => _effect.TakeAsync(batch, stop)).ConfigureAwait(false);
        Next = next;
    }

    /// <summary>A paused run does not begin its side effect, so an outlet leaves its broker alone.</summary>
    private async ValueTask<RunnerInput> StartPausedAsync(JournalOffset checkpoint, CancellationToken stop)
    {
        var stored = _run.Progress.Stored;
        await stored.CheckAsync(checkpoint, stop).ConfigureAwait(false);
        if (_effect is ReactionWindow) // where the sink is ahead of an outlet's record, only its broker can tell what was published
            stored.InBook?.Advance(checkpoint, hasEffect: true);
        _skippedAtPause = new(await stored.SkippedAsync(stop).ConfigureAwait(false));
        OfferRewinds();
        return new RunnerInput.Started(new OffsetCheckpoint(checkpoint), IsAtEnd: false);
    }

    private void OfferRewinds()
    {
        if (_run.Effect is RegisteredReaction { InBook: not null } && Feed is PartitionFeed owned && Journals is not null)
            (_rewindable ??= new(_run, owned, Journals, Audience, Setup.Pause is not null)).Begin();
    }

    /// <summary>Hands over the events up to the next one of another partition. The call returns when they are finished.</summary>
    private async ValueTask TakeTurnAsync(EffectTurns turns, JournalOffset until, CancellationToken stop)
    {
        var events = Last.Events;
        var (first, end) = (BatchDecoder.CountBefore(events, Next), BatchDecoder.CountBefore(events, until));
        SequenceNumber through;
        using (Job.SuspendWatch()) // the partition whose turn it is reports what is stuck
            through = first < end ? await turns.WaitAsync(events[first].Recorded.Sequence, stop).ConfigureAwait(false) : default;
        var later = events.FindIndex(first, end - first, each => each.Recorded.Sequence > through);
        await HandOverAsync(events[first..(later < 0 ? end : later)], later < 0 ? until : events[later].Recorded.Position.Offset, stop)
            .ConfigureAwait(false);
    }

    /// <summary>A run that waits for a retry or an operator reads nothing, and would not notice that the owner is gone.</summary>
    private async Task WatchOwnerAsync(PartitionFeed owned)
    {
        try
        {
            await owned.StoppedAsync(_run.Ending).ConfigureAwait(false);
            if (_run.Failures.Worst?.State != ProjectionState.Stopped)
                await _run.Failures.WaitAsync(_run.Failures.Add(this, owned.Stopped!, _run.Progress.Checkpoint)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The run has ended.
        }
    }
}
