using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Reactions;
using static Daybook.Projections.RunnerErrors;

namespace Daybook.Projections;

/// <summary>
/// What other threads see of a runner and ask of it: its status, the waits for its checkpoint, and requests to retry or skip. The runner
/// publishes here after each step.
/// </summary>
internal sealed class RunnerStatus
{
    private readonly BatchSource _source;
    private readonly RunnerSetup _setup;
    private readonly IEventFeed _feed;
    private readonly CheckpointWaiters _waiters;
    private readonly Lock _lock = new();
    private (RunnerAct Act, ProjectionState Phase, JournalOffset Checkpoint, int Skipped) _step =
        (RunnerAct.Start, ProjectionState.Starting, default, 0);
    private volatile Snapshot _now;
    private volatile IProjectionCheckpoint? _passed;
    private bool _hasStarted;

    /// <param name="source">The batches of the runner.</param>
    /// <param name="feed">The feed of the partition whose owner runs it.</param>
    /// <param name="attemptsKey">The coordination record that counts its attempts; null for that of a build.</param>
    internal RunnerStatus(BatchSource source, IEventFeed feed, string? attemptsKey = null)
    {
        (_source, _setup, _feed) = (source, source.Setup, feed);
        _waiters = new CheckpointWaiters(_setup.Context.Scheduler);
        _now = new Snapshot(ProjectionState.Starting, default, 0, null, _setup.Context.Time.GetTimestamp());
        attemptsKey ??= AttemptsState.KeyOf(_setup.Writer.Projection, _setup.Writer.Build, feed.Partition);
        Attempts = new(attemptsKey, _setup.ClaimOn(feed), _setup.Context, () => _now.Checkpoint, () => _setup.Ending);
        Failures = new ActiveFailures(_setup.Writer.Projection, feed.Partition, Attempts, _setup.Random);
        Failures.Changed += Refresh;
    }

    internal AttemptScope Attempts { get; }

    internal ActiveFailures Failures { get; }

    /// <summary>Set when the runner starts.</summary>
    internal RunnerReport? Report { get; set; }

    /// <summary>Whether a caller waits for records that the runner has not reached.</summary>
    internal bool IsWaitedFor => _waiters.Any;

    /// <inheritdoc cref="CheckpointWaiters.NeedStore"/>
    internal bool NeedsStore => _waiters.NeedStore;

    /// <summary>Called when <see cref="IsWaitedFor"/> may have become true.</summary>
    internal Action? WaitBegun
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The end of records that change nothing, while the stored checkpoint lies before them. It ends only the waits of queries.
    /// </summary>
    internal IProjectionCheckpoint? Passed
    {
        get => _passed;
        set
        {
            _passed = value;
            ReleaseWaiters();
        }
    }

    /// <summary>The status as the runner last published it.</summary>
    internal ProjectionStatus Published => StatusOf(_now);

    /// <summary>The published status, with what has changed since.</summary>
    internal ProjectionStatus Current
    {
        get
        {
            var (passed, status) = (_passed, Published);
            var checkpoint = passed?.Sum > status.Checkpoint ? passed!.Sum : status.Checkpoint;
            return status with { Checkpoint = Guard?.Limit(checkpoint) ?? checkpoint };
        }
    }

    private CheckpointGuard? Guard => _setup.Guard;

    /// <summary>A batch that ends the wait has just checked the sink. A checkpoint from before the call may have been lost since, and so
    /// may one that a query gets without a batch.</summary>
    /// <returns>The stored checkpoint.</returns>
    internal async ValueTask<IProjectionCheckpoint> WaitAsync(BuildTarget target, CancellationToken cancellationToken)
    {
        var wait = ReachedAsync(target, cancellationToken);
        var mayBeLost = wait.IsCompleted || target.IsQuery;
        var stored = await wait.ConfigureAwait(false);
        var last = stored.Sum.Plus(-1);
        if (Guard is null || !target.Confirms || !mayBeLost || (target.SinceRound is { } round && Guard.HasConfirmed(last, round)))
            return stored;
        if (await Guard.ConfirmAsync(last, cancellationToken).ConfigureAwait(false) is { } halted)
            throw Halted(halted, _now.Worst?.Error);
        return await ReachedAsync(target, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="ActiveFailures.TryResume"/>
    internal void Resume(JournalOffset? skip)
    {
        if (_now.State == ProjectionState.Stopped || !Failures.TryResume(skip))
            throw Refused(Current, _now.State == ProjectionState.Parked ? $"is not parked at an event at offset {skip}" : "is not parked");
    }

    /// <summary>Shows the machine's state, and what the runner does next.</summary>
    internal void Publish(RunnerAct next)
    {
        var machine = _setup.Machine;
        var phase = next == RunnerAct.Wait ? ProjectionState.Starting : machine.Phase;
        if (_setup.Pause is not null && phase != ProjectionState.Starting)
            phase = ProjectionState.Paused;
        lock (_lock)
        {
            _step = (next, phase, machine.Checkpoint.Sum, machine.Skipped);
            _hasStarted |= phase != ProjectionState.Starting;
        }
        Refresh();
    }

    /// <summary>Shows a change of the failures, or of the progress that is made between steps.</summary>
    internal void Refresh()
    {
        Snapshot before, now;
        lock (_lock)
        {
            (before, now) = (_now, _now = Take());
            if (_step.Act != RunnerAct.Apply)
                _passed = null;
            if (_step.Phase != ProjectionState.Stopped)
                Report?.Publish(_step.Act, now.Checkpoint, now.Worst);
            ReleaseWaiters();
        }
        if (now is { Worst: null, State: not ProjectionState.Stopped } && now.State != before.State)
            _setup.Context.Logger.StateChanged(_setup.Writer.Projection.Label, _feed.Partition, now.State, now.Checkpoint, null, null);
    }

    internal void End()
    {
        lock (_lock)
            _step.Phase = ProjectionState.Stopped;
        Refresh();
    }

    private ValueTask<IProjectionCheckpoint> ReachedAsync(BuildTarget target, CancellationToken cancellationToken)
    {
        var wait = _waiters.WaitAsync(target, cancellationToken);
        if (!wait.IsCompleted)
            WaitBegun?.Invoke();
        return wait;
    }

    /// <summary>Completes the waits that progress has passed, and fails the others if it cannot move by itself.</summary>
    private void ReleaseWaiters()
    {
        lock (_lock)
        {
            var (state, checkpoint, _, worst, _) = _now;
            var isHalted = state is ProjectionState.Stopped or ProjectionState.Paused
                || (state == ProjectionState.Parked && checkpoint >= worst!.Offset);
            // A checkpoint beyond its bound counts records that the journal has lost.
            var isValid = !isHalted || _source.Finished is not null
                || checkpoint <= (CheckpointBounds.On(_feed)?.Of(_setup.Writer) ?? _feed.Head);
            var stored = _source.Stored ?? new OffsetCheckpoint(isValid ? checkpoint : default);
            _waiters.Release(new RunnerReach(stored)
            {
                Readable = _hasStarted && !isHalted ? _passed ?? stored : null,
                Halted = isHalted ? Halted(Published, worst?.Error) : null,
            });
        }
    }

    private Snapshot Take()
    {
        var (checkpoint, skipped) = _source.Finished ?? (_step.Checkpoint, _step.Skipped);
        var worst = Failures.Worst is { } found && (_step.Phase != ProjectionState.Stopped || found.State == _step.Phase) ? found : null;
        var state = worst?.State ?? _step.Phase;
        if ((state, checkpoint, skipped) == (_now.State, _now.Checkpoint, _now.Skipped) && ReferenceEquals(worst, _now.Worst))
            return _now;
        var since = worst is { IsOfRunner: false } ? worst.Since
            : IsTroubled(state) && !IsTroubled(_now.State) ? _setup.Context.Time.GetTimestamp()
            : _now.TroubledSince;
        return new Snapshot(state, checkpoint, skipped, worst, since);
    }

    private ProjectionStatus StatusOf(Snapshot now)
    {
        var (worst, isClosed) = (now.Worst, now is { State: ProjectionState.Stopped, Worst: null });
        return _source.Describe(new ProjectionStatus
        {
            Projection = _setup.Writer.Projection,
            Partition = _feed.Partition,
            Epoch = _setup.ClaimOn(_feed),
            State = now.State,
            Checkpoint = now.Checkpoint,
            Head = _feed.Head,
            Error = isClosed ? "the host was stopped" : now.State == ProjectionState.Paused ? _setup.Pause
                : worst?.TextNow(_setup.Context.Decoder),
            Code = isClosed ? ErrorCode.Closed : (worst?.Error as DaybookException)?.Code,
            ParkedAt = now.State == ProjectionState.Parked ? worst!.Recorded : null,
            RetryingAt = now.State == ProjectionState.Retrying ? worst!.Recorded : null,
            FailedAttempts = now.State == ProjectionState.Retrying ? worst!.Count.All : worst?.IsOfRunner == true ? worst.Count.All - 1 : 0,
            Skipped = now.Skipped,
            IsOverdue = IsTroubled(now.State) && _setup.Context.IsOverdue(_setup.Context.Time.GetElapsedTime(now.TroubledSince)),
        });
    }

    private static bool IsTroubled(ProjectionState state) => state is ProjectionState.Starting or ProjectionState.Retrying;

    private sealed record Snapshot(ProjectionState State, JournalOffset Checkpoint, int Skipped, ActiveFailure? Worst, long TroubledSince);
}
