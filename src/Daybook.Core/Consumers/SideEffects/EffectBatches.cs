using System.Runtime.CompilerServices;
using Daybook.Core.Consumers;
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
internal class EffectBatches : FeedBatches
{
    private bool _hasBegun;
    private volatile StrongBox<int>? _skippedAtPause; // set once a paused run has started

    public EffectBatches(RunnerSetup setup, SideEffect effect)
        : base(setup, setup.Site.Feed)
    {
        Run = new EffectRun(effect, setup, new RunnerStatus(this, Feed, AttemptsState.KeyOf(effect.Id.Name, Feed.Partition)));
        Effect = effect.On(Run);
        Audience = Audience with { SkipsHistory = effect.Start == ReactionStart.Now };
        Limit = (effect.BatchRecords, effect.BatchParts);
        Journals = setup.Site.Incomplete is null ? null : setup.Context.Site.Index().Owners;
    }

    public override RunnerStatus Status => Run.Status;

    public override long Behind => Feed.Head.Value - Run.Progress.Checkpoint.Value;

    public override (JournalOffset Checkpoint, int Skipped)? Finished =>
        _skippedAtPause is { } skipped ? (PausedAt, skipped.Value) : Run.Progress.Finished;

    protected EffectRun Run { get; }

    protected PartitionEffect Effect { get; }

    /// <summary>The other partitions; null outside a book.</summary>
    protected IPartitionClient? Journals { get; }

    /// <summary>Null unless it runs in order in a book. Set before the first step.</summary>
    protected EffectTurns? Turns { get; private set; }

    private bool IsReaction => Run.Effect.Kind == ConsumerKind.Reaction;

    private JournalOffset PausedAt => Run.Progress.Stored.InBook?.Current.Next ?? Run.Progress.Stored.InSink;

    private bool IsOff => Run.Context.Book?.Switch is { IsOff: true };

    public override string? ActivityOf(RunnerAct act) =>
        IsOff ? null
        : act is RunnerAct.Start or RunnerAct.Wait ? "claiming the partition"
        : Behind > 0 && Setup.Pause is null ? "handling events"
        : null;

    public override ProjectionStatus Describe(ProjectionStatus status) =>
        Explain(Run.Effect.InOrder ? status with { Order = IsReaction ? ProjectionOrder.ByCommand : ProjectionOrder.ByRecord } : status);

    private ProjectionStatus Explain(ProjectionStatus status) => status.State switch
    {
        ProjectionState.Retrying or ProjectionState.Parked when Effect.Remark is { } remark =>
            status with { Error = $"{status.Error} ({remark})" },
        ProjectionState.Starting when IsOff =>
            status with { Checkpoint = Run.Progress.Stored.InSink, Error = SideEffectSwitch.Reason, IsOff = true, IsOverdue = false },
        ProjectionState.CatchingUp or ProjectionState.Running when Effect.Trouble is var (reason, lasting) => status with
        {
            State = ProjectionState.Retrying,
            Error = reason,
            Code = ErrorCode.Unavailable,
            IsOverdue = Run.Context.IsOverdue(lasting),
        },
        _ => status,
    };

    public override ValueTask<IProjectionCheckpoint> WaitAsync(BuildTarget target, CancellationToken cancellationToken) =>
        IsOff ? throw SideEffectSwitch.Refusal() : base.WaitAsync(target, cancellationToken);

    public override async Task RunAsync(Func<CancellationToken, Task> steps, CancellationToken stop)
    {
        // Never disposed: that would drop the callbacks of an interruption that have not run yet, such as those of other partitions' turns.
        var ending = new CancellationTokenSource();
        using var link = stop.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), ending);
        Setup.Ending = ending.Token;
        if (Run.Effect.InOrder && Journals is not null)
            Turns = Run.Effect.Turns[Feed.Partition] = new EffectTurns(Run, Journals);
        Run.Failures.Changed += () =>
        {
            if (Run.Failures.Worst?.State == ProjectionState.Stopped)
                Run.Context.Scheduler.Interrupt(ending);
        };
        if (Feed is PartitionFeed owned)
            Run.Job.Attach(WatchOwnerAsync(owned));
        try
        {
            await steps(ending.Token).ConfigureAwait(false);
        }
        finally
        {
            await Run.Context.Scheduler.CancelAsync(ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public override async ValueTask<RunnerInput> StartAsync(CancellationToken stop)
    {
        var stored = Run.Progress.Stored;
        var checkpoint = await stored.ClaimAsync(stop).ConfigureAwait(false);
        NoteStart(null); // the rest may wait for the book
        await Effect.PrepareAsync(stop).ConfigureAwait(false);
        Run.Effect.NoteStarted(Feed.Partition);
        if (Setup.Pause is not null)
            return await StartPausedAsync(checkpoint, stop).ConfigureAwait(false);
        NoteClaimed();
        if (Run.Context.Book?.Switch is { } held)
            await held.WaitUntilOnAsync(stop).ConfigureAwait(false);
        Status.Refresh(); // it may have been off
        if (!_hasBegun)
        {
            await stored.CheckAsync(checkpoint, stop).ConfigureAwait(false);
            checkpoint = Run.Context.Book?.Recovery()?.Pass(Feed, Run.Effect.Id, checkpoint) ?? checkpoint;
            checkpoint = await Substitutes.PassAsync(Run, checkpoint, stop).ConfigureAwait(false);
            Run.Progress.Begin(checkpoint, await stored.SkippedAsync(stop).ConfigureAwait(false));
            _hasBegun = true;
        }
        Next = await Effect.ResumeAsync(stop).ConfigureAwait(false);
        return new RunnerInput.Started(new OffsetCheckpoint(Next), Next >= Feed.Head);
    }

    public override void NoteStart(Exception? failure)
    {
        Run.Context.Claims?.Tried(Run.Effect.Id, Run.Effect.Checkpoints is not null, failure);
        if (failure is not null && (Run.Progress.Stored.InBook is not null || ProjectionFailures.Of(failure) != FailureKind.Retry))
            Run.Effect.NoteStarted(Feed.Partition); // its status shows the failure
    }

    /// <summary>Starts again if effects were lost.</summary>
    public override async ValueTask<RunnerInput> ReadAsync(CancellationToken wait, CancellationToken stop)
    {
        var loss = Effect.Loss;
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
        await TakeAsync(until.Sum, stop).ConfigureAwait(false);
        MoveTo(until.Sum);
        return new RunnerInput.Applied();
    }

    public override async ValueTask EndAsync()
    {
        await base.EndAsync().ConfigureAwait(false);
        await Effect.DisposeAsync().ConfigureAwait(false);
        await Run.Progress.EndAsync().ConfigureAwait(false);
    }

    public override void Close() => Run.Effect.NoteStarted(Feed.Partition);

    /// <summary>Hands over the records before an offset. In order, it returns when their events are handled and that is stored.</summary>
    public async ValueTask HandOverAsync(IReadOnlyList<ProjectedEvent> events, JournalOffset next, CancellationToken stop)
    {
        var batch = new ProjectionBatch(Feed.Partition, Epoch, Next, next, events);
        await ConsumerThreads.CallAsync(Run.Context.Scheduler, () => Effect.TakeAsync(batch, stop)).ConfigureAwait(false);
        Next = next;
    }

    /// <summary>Hands over the last batch up to an offset.</summary>
    protected virtual ValueTask TakeAsync(JournalOffset until, CancellationToken stop) =>
        Turns is null ? HandOverAsync(BatchDecoder.Before(Last.Events, until), until, stop) : TakeTurnsAsync(Turns, until, stop);

    /// <summary>Called after each start, once its progress is known.</summary>
    protected virtual void NoteClaimed() { }

    /// <summary>A paused run does not begin its side effect, so an outlet leaves its broker alone.</summary>
    private async ValueTask<RunnerInput> StartPausedAsync(JournalOffset checkpoint, CancellationToken stop)
    {
        var stored = Run.Progress.Stored;
        await stored.CheckAsync(checkpoint, stop).ConfigureAwait(false);
        if (IsReaction) // where the sink is ahead of an outlet's record, only its broker can tell what was published
            stored.InBook?.Advance(checkpoint, hasEffect: true);
        _skippedAtPause = new(await stored.SkippedAsync(stop).ConfigureAwait(false));
        NoteClaimed();
        return new RunnerInput.Started(new OffsetCheckpoint(checkpoint), IsAtEnd: false);
    }

    /// <summary>Each turn hands over the events up to the next one of another partition, and ends when they are finished.</summary>
    private async ValueTask TakeTurnsAsync(EffectTurns turns, JournalOffset until, CancellationToken stop)
    {
        var events = Last.Events;
        var end = BatchDecoder.CountBefore(events, until);
        while (Next < until)
        {
            var first = BatchDecoder.CountBefore(events, Next);
            SequenceNumber through;
            using (Job.SuspendWatch()) // the partition whose turn it is reports what is stuck
                through = first < end ? await turns.WaitAsync(events[first].Recorded.Sequence, stop).ConfigureAwait(false) : default;
            var later = events.FindIndex(first, end - first, each => each.Recorded.Sequence > through);
            await HandOverAsync(events[first..(later < 0 ? end : later)], later < 0 ? until : events[later].Recorded.Position.Offset, stop)
                .ConfigureAwait(false);
        }
    }

    /// <summary>A run that waits for a retry or an operator reads nothing, and would not notice that the owner is gone.</summary>
    private async Task WatchOwnerAsync(PartitionFeed owned)
    {
        try
        {
            await owned.StoppedAsync(Run.Ending).ConfigureAwait(false);
            if (Run.Failures.Worst?.State != ProjectionState.Stopped)
                await Run.Failures.WaitAsync(Run.Failures.Add(this, owned.Stopped!, Run.Progress.Checkpoint)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The run has ended.
        }
    }
}
