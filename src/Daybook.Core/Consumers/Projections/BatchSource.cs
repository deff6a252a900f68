namespace Daybook.Projections;

/// <summary>
/// Where a <see cref="ProjectionRunner"/> gets its batches, and how their checkpoints are stored: from one partition, or from all merged by
/// transaction. The runner calls one step at a time. The status, the waits and <see cref="Behind"/> are for any thread.
/// </summary>
internal abstract class BatchSource(RunnerSetup setup)
{
    public RunnerSetup Setup => setup;

    public abstract RunnerStatus Status { get; }

    /// <summary>The epoch of the owner that runs the projection.</summary>
    public abstract Epoch Epoch { get; }

    /// <summary>The partitions that it reads.</summary>
    public abstract IEnumerable<PartitionId> Partitions { get; }

    /// <summary>How many records are known to follow those that were applied or passed over.</summary>
    public abstract long Behind { get; }

    /// <summary>The same, but it always includes a batch that was read and is not applied yet.</summary>
    public virtual long Unapplied => Behind;

    /// <summary>Whether the next read is certain not to wait for more records.</summary>
    public virtual bool HasBatch => false;

    /// <summary>Whether the last read left records behind because its batch was full.</summary>
    public virtual bool WasCut => false;

    /// <summary>The events of the last read; null if that batch must be stored even without any.</summary>
    public virtual IReadOnlyList<ProjectedEvent>? Passable => null;

    /// <summary>The status on each partition that it reads.</summary>
    public virtual IEnumerable<ProjectionStatus> Statuses => [Status.Current];

    /// <summary>The progress of a consumer that finishes events after their batch was applied; null for any other.</summary>
    public virtual (JournalOffset Checkpoint, int Skipped)? Finished => null;

    /// <summary>What the sink has committed; null if that is the offset in the status.</summary>
    public virtual IProjectionCheckpoint? Stored => null;

    /// <summary>One of the <see cref="Statuses"/>.</summary>
    public virtual ProjectionStatus StatusOn(PartitionId partition) => Status.Current;

    /// <summary>Adds what only the source knows to a status.</summary>
    public virtual ProjectionStatus Describe(ProjectionStatus status) => status;

    /// <summary>What its job does during a step; null if it has no work.</summary>
    public virtual string? ActivityOf(RunnerAct act) => act switch
    {
        RunnerAct.Read => Unapplied > 0 && setup.Pause is null ? "reading events" : null,
        RunnerAct.Apply => "applying events",
        RunnerAct.TellCaughtUp => "recording that it has caught up",
        _ => "claiming its checkpoint",
    };

    /// <summary>Called after each attempt to start.</summary>
    public virtual void NoteStart(Exception? failure)
    {
        if (setup.Build is { IsCurrent: true, IsStandIn: false })
            setup.Context.Claims?.Tried(setup.Writer.Projection, hasCheckpoint: true, failure);
    }

    /// <summary>Runs all steps, with a token that it cancels if the run cannot continue.</summary>
    public virtual Task RunAsync(Func<CancellationToken, Task> steps, CancellationToken stop) => steps(stop);

    /// <summary>Claims the read model and reads its checkpoint.</summary>
    public abstract ValueTask<RunnerInput> StartAsync(CancellationToken stop);

    /// <summary>Reads the next batch.</summary>
    /// <param name="wait">Ends a wait for records without losing any. It is cancelled whenever <paramref name="stop"/> is.</param>
    /// <param name="stop">Ends the run.</param>
    public abstract ValueTask<RunnerInput> ReadAsync(CancellationToken wait, CancellationToken stop);

    /// <summary>Drops the events of the last read. The next read continues after it, and the next write stores its checkpoint.</summary>
    public abstract void PassOver();

    /// <summary>Writes what was read, up to a checkpoint that the last read has returned.</summary>
    /// <param name="until">The checkpoint.</param>
    /// <param name="member">Lets the write share a transaction; null if it is written alone.</param>
    /// <param name="stop">Ends the run.</param>
    public abstract Task<RunnerInput> ApplyAsync(IProjectionCheckpoint until, RoundMember? member, CancellationToken stop);

    /// <summary>Drops all that was read, before a wait after which the runner starts again.</summary>
    public abstract ValueTask ReleaseAsync();

    /// <summary>The cause of a step's failure.</summary>
    public virtual Exception CauseOf(Exception error) => error;

    /// <summary>Called after the last step. Never throws.</summary>
    public virtual ValueTask EndAsync() => ReleaseAsync();

    /// <summary>Called last, even if it never ran. Can be repeated.</summary>
    public virtual void Close()
    {
    }

    /// <inheritdoc cref="ProjectionRunner.WaitAsync"/>
    public virtual ValueTask<IProjectionCheckpoint> WaitAsync(BuildTarget target, CancellationToken cancellationToken) =>
        Status.WaitAsync(target, cancellationToken);

    /// <summary>Retries what is parked, or skips the event at a position.</summary>
    public virtual void Resume(Position? skip) => Status.Resume(skip?.Offset);
}
