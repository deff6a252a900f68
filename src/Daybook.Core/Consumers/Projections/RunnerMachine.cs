using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// What the runner of a projection does next, as a pure state machine: input in, one step out. Invariants:
/// the checkpoint never goes back but through <see cref="RunnerInput.Started"/>; a step never passes an event that failed, unless a
/// person had that one event skipped; after a failure that may have been applied, the next step is a start.
/// </summary>
internal sealed class RunnerMachine(ProjectionId projection, PartitionId partition, ProjectionOptions options)
{
    private readonly HashSet<(StreamId Stream, StreamVersion Version, Position Position)> _skip = [];
    private RunnerInput.BatchRead? _read;
    private PoisonEventException? _poison;
    private bool _reachedHead;
    private int _skippedBefore;
    private int _unknownFailures;

    internal ProjectionState State { get; private set; } = ProjectionState.Starting;

    internal IProjectionCheckpoint Checkpoint { get; private set; } = new OffsetCheckpoint(default);

    internal Exception? Error { get; private set; }

    internal int FailedAttempts { get; private set; }

    /// <summary>What the sink has recorded as skipped, and what it will with the next batch.</summary>
    internal int Skipped => _skippedBefore + _skip.Count;

    internal static RunnerStep First => new(RunnerAct.Start);

    internal RecordedEvent? ParkedAt => State == ProjectionState.Parked ? (Error as PoisonEventException)?.Recorded : null;

    internal bool SkipsAny => _skip.Count > 0;

    internal bool Skips(RecordedEvent recorded) => _skip.Count > 0 && _skip.Contains(KeyOf(recorded));

    /// <summary>The same as <see cref="Skips"/>, for a reader on another thread.</summary>
    internal Func<RecordedEvent, bool> CopySkips()
    {
        var copy = _skip.ToHashSet();
        return recorded => copy.Count > 0 && copy.Contains(KeyOf(recorded));
    }

    internal RunnerStep On(RunnerInput input) => input switch
    {
        RunnerInput.Started started => OnStarted(started),
        RunnerInput.BatchRead read => OnBatchRead(read),
        RunnerInput.Applied => OnApplied(),
        RunnerInput.CaughtUpTold => OnCaughtUpTold(),
        RunnerInput.Paused => new RunnerStep(RunnerAct.Start),
        RunnerInput.Resumed resumed => OnResumed(resumed),
        RunnerInput.Failed failed => OnFailed(failed),
        _ => throw new ArgumentOutOfRangeException(nameof(input)),
    };

    private RunnerStep OnStarted(RunnerInput.Started started)
    {
        (_skippedBefore, _read) = (started.Skipped, null);
        if (started.Checkpoint.Sum > Checkpoint.Sum)
            Recovered(); // part of the batch that failed was done, so this is another failure, not the same once more
        // The sink may have lost commits. At offset 0, it may have lost everything.
        _reachedHead &= started.Checkpoint.Sum >= Checkpoint.Sum && started.Checkpoint.Sum.Value > 0;
        Checkpoint = started.Checkpoint;
        DropPassedSkips();
        if (started.LostFrom is { } head)
            return Park(ProjectionErrors.BeyondHead(projection, partition, Checkpoint[partition], head));
        return started.IsAtEnd ? TellCaughtUp() : Read();
    }

    private RunnerStep OnBatchRead(RunnerInput.BatchRead read)
    {
        (_read, _poison) = (read, null);
        return read.Poison is { } poison ? UpTo(poison) : new RunnerStep(RunnerAct.Apply, read.Next);
    }

    private RunnerStep OnApplied()
    {
        var isAtEnd = _read!.IsAtEnd;
        (Checkpoint, _read) = (_read.Next, null);
        Recovered();
        _skippedBefore += DropPassedSkips();
        if (_poison is not null)
            return Park(_poison);
        return isAtEnd && !_reachedHead ? TellCaughtUp() : Read();
    }

    private RunnerStep OnCaughtUpTold()
    {
        _reachedHead = true;
        Recovered();
        return Read();
    }

    private RunnerStep OnResumed(RunnerInput.Resumed resumed)
    {
        if (resumed.Skip && ParkedAt is { } recorded)
            _skip.Add(KeyOf(recorded));
        _poison = null;
        Recovered();
        State = ProjectionState.Starting;
        return new RunnerStep(RunnerAct.Start);
    }

    private RunnerStep OnFailed(RunnerInput.Failed failed)
    {
        if (failed.Error is PoisonEventException poison)
            return UpTo(poison);
        switch (ProjectionFailures.Of(failed.Error))
        {
            case FailureKind.Stop:
                (State, Error) = (ProjectionState.Stopped, failed.Error);
                return new RunnerStep(RunnerAct.Stop);
            case FailureKind.Park:
            case FailureKind.RetryThenPark when ++_unknownFailures >= options.AttemptsBeforeParking:
                return Park(failed.Error);
            default:
                return PauseAfter(failed);
        }
    }

    private RunnerStep UpTo(PoisonEventException poison)
    {
        if (_read?.Before(poison.Recorded) is not { } before || before.Sum <= Checkpoint.Sum || before.Sum >= _read.Next.Sum)
            return Park(poison);
        (_read, _poison) = (_read with { Next = before }, poison);
        return new RunnerStep(RunnerAct.Apply, before);
    }

    private RunnerStep PauseAfter(RunnerInput.Failed failed)
    {
        (State, Error) = (ProjectionState.Retrying, failed.Error);
        var backoff = new Backoff(options.FirstRetryDelay, options.MaxRetryDelay);
        return new RunnerStep(RunnerAct.Pause, Pause: backoff.After(++FailedAttempts, failed.Jitter));
    }

    private RunnerStep Park(Exception error)
    {
        (State, Error) = (ProjectionState.Parked, error);
        return new RunnerStep(RunnerAct.Park);
    }

    private RunnerStep Read()
    {
        if (FailedAttempts == 0)
            State = _reachedHead ? ProjectionState.Running : ProjectionState.CatchingUp;
        return new RunnerStep(RunnerAct.Read);
    }

    private static RunnerStep TellCaughtUp() => new(RunnerAct.TellCaughtUp);

    private int DropPassedSkips() => _skip.Count == 0 ? 0 : _skip.RemoveWhere(skipped => Checkpoint.Covers(skipped.Position));

    private static (StreamId, StreamVersion, Position) KeyOf(RecordedEvent recorded) =>
        (recorded.Stream, recorded.Version, recorded.Position);

    private void Recovered() => (FailedAttempts, _unknownFailures, Error) = (0, 0, null);
}
