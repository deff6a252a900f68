using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>What other threads see of a run: its status, and the waits for its checkpoint. Safe for many threads.</summary>
internal sealed class EffectStatus(EffectRun run, PartitionEffect effect)
{
    private readonly Lock _lock = new();
    private readonly CheckpointWaiters _waiters = new(run.Context.Scheduler);
    private readonly long _began = run.Context.Time.GetTimestamp();
    private volatile ProjectionState _phase = ProjectionState.Starting;
    private ProjectionState? _logged = ProjectionState.Starting;
    private volatile bool _isClaiming = true;
    private (JournalOffset Checkpoint, long? Obstacle, string? Activity)? _reported;
    private long _lastFailure;

    /// <summary>Its state apart from obstacles: starting, catching up, running, or stopped by the host.</summary>
    public ProjectionState Phase
    {
        get => _phase;
        set
        {
            (_phase, _isClaiming) = (value, false);
            Publish();
        }
    }

    public ProjectionStatus Current => StatusWith(run.Obstacles.Worst);

    public bool HasWork => ActivityAt(run.Progress.Checkpoint) is not null;

    private bool IsOff => run.Effect.Switch is { IsOff: true };

    /// <inheritdoc cref="CheckpointWaiters.WaitAsync"/>
    public Task WaitForAsync(JournalOffset offset, CancellationToken cancellationToken) =>
        IsOff ? Task.FromException(SideEffectSwitch.Refusal()) : _waiters.WaitAsync(offset, cancellationToken);

    /// <summary>The run starts, or starts again. That lasts until <see cref="Phase"/> is set.</summary>
    public void NoteClaiming()
    {
        _isClaiming = true;
        Publish();
    }

    /// <summary>Completes the waits that progress has passed, and fails the others if it cannot move by itself.</summary>
    public void Publish()
    {
        lock (_lock)
        {
            var (phase, checkpoint, worst) = (_phase, run.Progress.Checkpoint, run.Obstacles.Worst);
            if (phase != ProjectionState.Stopped && run.Job is not null)
                Report(checkpoint, worst);
            _waiters.Pass(checkpoint);
            if (phase == ProjectionState.Stopped || worst?.State == ProjectionState.Stopped
                || (worst?.State == ProjectionState.Parked && checkpoint >= worst.Offset))
                _waiters.Halt(RunnerErrors.Halted(StatusWith(worst), worst?.Error));
            if (worst is null && _logged != phase && phase != ProjectionState.Stopped)
                run.Log(phase, checkpoint);
            _logged = worst is null ? phase : null;
        }
    }

    /// <returns>Null if it has no work.</returns>
    private string? ActivityAt(JournalOffset checkpoint) =>
        IsOff ? null : _isClaiming ? "claiming the partition" : checkpoint < run.Feed.Head ? "handling events" : null;

    /// <summary>Reports changes to the job. Only the checkpoint counts as progress, so one call that hangs among many is noticed.</summary>
    private void Report(JournalOffset checkpoint, Obstacle? worst)
    {
        var (progress, before, activity) = (run.Job.Progress, _reported, ActivityAt(checkpoint));
        _reported = (checkpoint, worst?.Number, activity);
        if (_reported == before)
            return;
        if (checkpoint > before?.Checkpoint && !_isClaiming)
            progress.Advance(checkpoint.Value, run.Feed.Head.Value);
        if (worst is not null)
            Report(worst, hasMoved: checkpoint != before?.Checkpoint || worst.Number != before?.Obstacle);
        else if (activity is null)
            progress.Idle();
        else if (activity != before?.Activity || before?.Obstacle is not null)
            progress.Begin(activity);
    }

    /// <summary>Each failure is counted once.</summary>
    private void Report(Obstacle worst, bool hasMoved)
    {
        if (!hasMoved)
            return;
        if (worst.State != ProjectionState.Retrying)
            RunnerReport.Park(run.Job.Progress, StatusWith(worst));
        else if (worst.Number > _lastFailure)
            RunnerReport.Fail(run.Job.Progress, StatusWith(worst));
        else
            run.Job.Progress.Block(StatusWith(worst).Error!);
        _lastFailure = Math.Max(_lastFailure, worst.Number);
    }

    private ProjectionStatus StatusWith(Obstacle? worst)
    {
        var status = new ProjectionStatus
        {
            Projection = run.Effect.Id,
            Partition = run.Feed.Partition,
            Epoch = run.Feed.Epoch,
            State = _phase,
            Checkpoint = run.Progress.Checkpoint,
            Head = run.Feed.Head,
            Skipped = run.Progress.Skipped,
        };
        return (status.State, worst) switch
        {
            (ProjectionState.Stopped, not { State: ProjectionState.Stopped }) =>
                status with { Error = "the host was stopped", Code = ErrorCode.Closed },
            (_, { } obstacle) => Failed(status, obstacle),
            (ProjectionState.Starting, _) when IsOff =>
                status with { Checkpoint = run.Progress.Stored.InSink, Error = SideEffectSwitch.Reason, IsOff = true },
            (ProjectionState.Starting, _) => status with { IsOverdue = IsOverdue(run.Context.Time.GetElapsedTime(_began)) },
            _ when effect.Trouble is var (reason, lasting) => status with
            {
                State = ProjectionState.Retrying, Error = reason, Code = ErrorCode.Unavailable, IsOverdue = IsOverdue(lasting),
            },
            _ => status,
        };
    }

    private ProjectionStatus Failed(ProjectionStatus status, Obstacle obstacle)
    {
        var isRetrying = obstacle.State == ProjectionState.Retrying;
        return status with
        {
            State = obstacle.State,
            Code = (obstacle.Error as DaybookException)?.Code,
            Error = run.Describe(obstacle.Error, obstacle.Recorded) + (effect.Remark is { } remark ? $" ({remark})" : ""),
            ParkedAt = obstacle.State == ProjectionState.Parked ? obstacle.Recorded : null,
            RetryingAt = isRetrying ? obstacle.Recorded : null,
            FailedAttempts = isRetrying ? obstacle.Failures : 0,
            IsOverdue = isRetrying && IsOverdue(run.Context.Time.GetElapsedTime(obstacle.Since)),
        };
    }

    private bool IsOverdue(TimeSpan lasting) => lasting > run.Context.Options.OverdueAfter;
}
