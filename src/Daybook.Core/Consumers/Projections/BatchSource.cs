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
    public abstract bool WasCut { get; }

    /// <summary>The events of the last read; null if that batch must be stored even without any.</summary>
    public abstract IReadOnlyList<ProjectedEvent>? Passable { get; }

    /// <inheritdoc cref="IProjectionRunner.Statuses"/>
    public virtual IEnumerable<ProjectionStatus> Statuses => [Status.Current];

    /// <summary>Called before the first step.</summary>
    /// <returns>The token for the steps.</returns>
    public virtual CancellationToken Begin(CancellationToken stop) => stop;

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
    public abstract ValueTask EndAsync();

    /// <inheritdoc cref="IProjectionRunner.WaitForAsync"/>
    public virtual Task WaitForAsync(Position position, CancellationToken cancellationToken) =>
        Status.WaitForAsync(position.Offset, cancellationToken);

    /// <inheritdoc cref="IProjectionRunner.WaitUntilReleasedAsync"/>
    public virtual Task WaitUntilReleasedAsync(Position position, CancellationToken cancellationToken) =>
        WaitForAsync(position, cancellationToken);

    /// <inheritdoc cref="IProjectionRunner.Resume"/>
    public virtual void Resume(Position? skip) => Status.Resume(skip?.Offset);
}
