namespace Daybook.Projections;

/// <summary>
/// An optional interface for an <see cref="IProjectionSink"/> that lets the book cheaply detect lost commits, as after a database failover.
/// </summary>
/// <remarks>
/// Without it, the book calls <see cref="IProjectionWriter.StartAsync"/> again: every five seconds on each idle partition, and before a
/// wait for a position that was applied earlier returns.
/// </remarks>
public interface IRollbackAwareSink
{
    /// <summary>
    /// Whether the read model store can lose committed writes while this process runs, as in a database failover. If false, Daybook does
    /// not check for such losses. Default true.
    /// </summary>
    bool CanRollBack => true;

    /// <summary>Reads the projections' stored checkpoints, without taking ownership of their partitions.</summary>
    /// <remarks>
    /// Called once a second for all projections and partitions of this process, and for single waits. Calls may overlap with each other and
    /// with batches.
    /// </remarks>
    /// <param name="keys">The checkpoints to read.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>For each key, the first offset that is not applied; 0 if there is no checkpoint. Default: null, for a sink that cannot
    /// tell.</returns>
    ValueTask<IReadOnlyList<JournalOffset>?> ReadCheckpointsAsync(
        IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken = default) => default;
}

/// <summary>Identifies a checkpoint: the saved progress of one copy of a projection's read model on one partition.</summary>
/// <param name="Projection">The projection and its version.</param>
/// <param name="Build">The number of the build (one copy of the projection's read model); see
/// <see cref="IProjectionWriter.Build"/>.</param>
/// <param name="Partition">The partition.</param>
public readonly record struct CheckpointKey(ProjectionId Projection, int Build, PartitionId Partition);
