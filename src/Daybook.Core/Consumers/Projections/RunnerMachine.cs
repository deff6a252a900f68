using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// What a projection does next on one partition, as a pure state machine: input in, one step out. Invariants:
/// the checkpoint never goes back but through <see cref="RunnerInput.Started"/>; a step never passes an event that failed, unless a
/// person had that one event skipped; after a failure that may have been applied, the next step is a start.
/// </summary>
internal sealed class RunnerMachine(ProjectionId projection, PartitionId partition, ProjectionOptions options)
{
    private readonly HashSet<(StreamId Stream, StreamVersion Version, JournalOffset Offset)> _skip = [];
    private JournalOffset _limit;
    private JournalOffset _headAtRead;
    private PoisonEventException? _poison;
    private bool _reachedHead;
    private int _skippedBefore;
    private int _unknownFailures;

    /// <summary>The offset up to which a batch can be applied without an event that failed.</summary>
    internal Func<RecordedEvent, JournalOffset> Before { private get; init; } = static recorded => recorded.Position.Offset;

    internal ProjectionState State { get; private set; } = ProjectionState.Starting;

    internal JournalOffset Checkpoint { get; private set; }

    internal Exception? Error { get; private set; }

    internal int FailedAttempts { get; private set; }

    /// <summary>What the sink has recorded as skipped, and what it will with the next batch.</summary>
    internal int Skipped => _skippedBefore + _skip.Count;

    internal static RunnerStep First => new(RunnerAct.Start);

    internal RecordedEvent? ParkedAt => State == ProjectionState.Parked ? (Error as PoisonEventException)?.Recorded : null;

    internal RecordedEvent? RetryingAt => State == ProjectionState.Retrying ? (Error as RetryEventException)?.Recorded : null;

    internal bool SkipsAny => _skip.Count > 0;

    internal bool Skips(RecordedEvent recorded) => _skip.Count > 0 && _skip.Contains(KeyOf(recorded));

    internal RunnerStep On(RunnerInput input) => input switch
    {
        RunnerInput.Started started => OnStarted(started),
        RunnerInput.BatchRead read => OnBatchRead(read),
        RunnerInput.Applied applied => OnApplied(applied),
        RunnerInput.CaughtUpTold => OnCaughtUpTold(),
        RunnerInput.Paused => new RunnerStep(RunnerAct.Start),
        RunnerInput.Resumed resumed => OnResumed(resumed),
        RunnerInput.Failed failed => OnFailed(failed),
        _ => throw new ArgumentOutOfRangeException(nameof(input)),
    };

    private RunnerStep OnStarted(RunnerInput.Started started)
    {
        _skippedBefore = started.Skipped;
        if (started.Checkpoint > (RetryingAt?.Position.Offset ?? Checkpoint))
            Recovered(); // part of the batch that failed was done, so this is another failure, not the same once more
        _reachedHead &= started.Checkpoint >= Checkpoint; // the sink may have lost commits
        Checkpoint = started.Checkpoint;
        DropPassedSkips();
        if (Checkpoint > started.Head)
            return Park(ProjectionErrors.BeyondHead(projection, partition, Checkpoint, started.Head));
        return Checkpoint == started.Head ? TellCaughtUp() : Read();
    }

    private RunnerStep OnBatchRead(RunnerInput.BatchRead read)
    {
        (_limit, _headAtRead, _poison) = (read.Next, read.Head, null);
        return read.Poison is { } poison ? UpTo(poison) : new RunnerStep(RunnerAct.Apply, _limit);
    }

    private RunnerStep OnApplied(RunnerInput.Applied applied)
    {
        Checkpoint = _limit;
        Recovered();
        _skippedBefore += DropPassedSkips() + applied.Skipped;
        if (_poison is not null)
            return Park(_poison);
        return Checkpoint >= _headAtRead && !_reachedHead ? TellCaughtUp() : Read();
    }

    private RunnerStep OnCaughtUpTold()
    {
        _reachedHead = true;
        Recovered();
        return Read();
    }

    private RunnerStep OnResumed(RunnerInput.Resumed resumed)
    {
        if (resumed.Skip && (ParkedAt ?? RetryingAt) is { } recorded)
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
        var offset = Before(poison.Recorded);
        if (offset <= Checkpoint || offset >= _limit)
            return Park(poison);
        (_limit, _poison) = (offset, poison);
        return new RunnerStep(RunnerAct.Apply, offset);
    }

    private RunnerStep PauseAfter(RunnerInput.Failed failed)
    {
        (State, Error) = (ProjectionState.Retrying, failed.Error);
        (FailedAttempts, var backoff) = failed.Error is RetryEventException retry
            ? (retry.Failures, ReactionSettings.DelaysOf(retry.Policy, options))
            : (FailedAttempts + 1, new Backoff(options.FirstRetryDelay, options.MaxRetryDelay));
        return new RunnerStep(RunnerAct.Pause, Pause: backoff.After(FailedAttempts, failed.Jitter));
    }

    private RunnerStep Park(Exception error)
    {
        (State, Error) = (ProjectionState.Parked, error);
        return new RunnerStep(RunnerAct.Park, Checkpoint);
    }

    private RunnerStep Read()
    {
        if (FailedAttempts == 0)
            State = _reachedHead ? ProjectionState.Running : ProjectionState.CatchingUp;
        return new RunnerStep(RunnerAct.Read, Checkpoint);
    }

    private RunnerStep TellCaughtUp() => new(RunnerAct.TellCaughtUp, Checkpoint);

    private int DropPassedSkips() => _skip.Count == 0 ? 0 : _skip.RemoveWhere(skipped => skipped.Offset < Checkpoint);

    private static (StreamId, StreamVersion, JournalOffset) KeyOf(RecordedEvent recorded) =>
        (recorded.Stream, recorded.Version, recorded.Position.Offset);

    private void Recovered() => (FailedAttempts, _unknownFailures, Error) = (0, 0, null);
}
