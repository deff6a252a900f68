namespace Daybook.Projections;

/// <summary>
/// What the runner of a consumer does next, as a pure state machine: input in, one step out. Invariants:
/// the checkpoint never goes back but through <see cref="RunnerInput.Started"/>; a step never passes an event that failed, unless a
/// person had that one event skipped; after a failure that may have been applied, the next step is a start.
/// </summary>
internal sealed class RunnerMachine(ProjectionId projection, PartitionId partition)
{
    private readonly HashSet<(StreamId Stream, StreamVersion Version, Position Position)> _skip = [];
    private RunnerInput.BatchRead? _read;
    private PoisonEventException? _poison;
    private bool _reachedHead;
    private int _skippedBefore;

    /// <summary>Starting, catching up or running, whatever has failed since.</summary>
    internal ProjectionState Phase { get; private set; } = ProjectionState.Starting;

    internal ProjectionState State => Error is null ? Phase : ProjectionState.Retrying;

    internal IProjectionCheckpoint Checkpoint { get; private set; } = new OffsetCheckpoint(default);

    internal Exception? Error { get; private set; }

    /// <summary>Whether the last input has shown progress, so that a further failure is a new one.</summary>
    internal bool HasRecovered { get; private set; }

    /// <summary>What the sink has recorded as skipped, and what it will with the next batch.</summary>
    internal int Skipped => _skippedBefore + _skip.Count;

    internal static RunnerStep First => new(RunnerAct.Start);

    internal RecordedEvent? ParkedAt => (Error as PoisonEventException)?.Recorded;

    internal bool SkipsAny => _skip.Count > 0;

    internal bool Skips(RecordedEvent recorded) => _skip.Count > 0 && _skip.Contains(KeyOf(recorded));

    /// <summary>The same as <see cref="Skips"/>, for a reader on another thread.</summary>
    internal Func<RecordedEvent, bool> CopySkips()
    {
        var copy = _skip.ToHashSet();
        return recorded => copy.Count > 0 && copy.Contains(KeyOf(recorded));
    }

    internal RunnerStep On(RunnerInput input)
    {
        HasRecovered = false;
        return input switch
        {
            RunnerInput.Started started => OnStarted(started),
            RunnerInput.BatchRead read => OnBatchRead(read),
            RunnerInput.Applied => OnApplied(),
            RunnerInput.CaughtUpTold => OnCaughtUpTold(),
            RunnerInput.Paused => First,
            RunnerInput.Resumed resumed => OnResumed(resumed),
            RunnerInput.Failed failed => failed.Error is PoisonEventException poison ? UpTo(poison) : Fail(failed.Error),
            _ => throw new ArgumentOutOfRangeException(nameof(input)),
        };
    }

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
            return Fail(ProjectionErrors.BeyondHead(projection, partition, Checkpoint[partition], head));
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
            return Fail(_poison);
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
        (_poison, Error, Phase) = (null, null, ProjectionState.Starting);
        return First;
    }

    private RunnerStep UpTo(PoisonEventException poison)
    {
        if (_read?.Before(poison.Recorded) is not { } before || before.Sum <= Checkpoint.Sum || before.Sum >= _read.Next.Sum)
            return Fail(poison);
        (_read, _poison) = (_read with { Next = before }, poison);
        return new RunnerStep(RunnerAct.Apply, before);
    }

    private RunnerStep Fail(Exception error)
    {
        Error = error;
        return new RunnerStep(RunnerAct.Wait);
    }

    private RunnerStep Read()
    {
        Phase = _reachedHead ? ProjectionState.Running : ProjectionState.CatchingUp;
        return new RunnerStep(RunnerAct.Read);
    }

    private static RunnerStep TellCaughtUp() => new(RunnerAct.TellCaughtUp);

    private int DropPassedSkips() => _skip.Count == 0 ? 0 : _skip.RemoveWhere(skipped => Checkpoint.Covers(skipped.Position));

    private static (StreamId, StreamVersion, Position) KeyOf(RecordedEvent recorded) =>
        (recorded.Stream, recorded.Version, recorded.Position);

    private void Recovered() => (HasRecovered, Error) = (true, null);
}
