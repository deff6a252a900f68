namespace Daybook.Projections;

/// <summary>
/// An optional interface for a read model store (<see cref="IProjectionSink"/>). It lets Daybook check cheaply whether the store has lost
/// committed updates, as in a database failover.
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

    /// <summary>
    /// Reads how far each projection has processed events, as saved in the read model store. Daybook uses this to detect lost updates.
    /// </summary>
    /// <remarks>
    /// It does not take ownership of the partitions. Called once a second for all projections and partitions of this process, and for
    /// single waits. Calls may overlap with each other and with batches.
    /// </remarks>
    /// <param name="keys">The checkpoints to read.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>For each key, the first offset that is not applied; 0 if there is no checkpoint. Default: null, for a sink that cannot
    /// tell.</returns>
    ValueTask<IReadOnlyList<JournalOffset>?> ReadCheckpointsAsync(
        IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken = default) => default;
}

/// <summary>The key under which a projection saves how far it has processed one partition's events.</summary>
/// <param name="Projection">The name and version of the projection whose progress is saved.</param>
/// <param name="Build">
/// Which copy of the read model the saved progress belongs to, from 1. A rebuild can create another copy next to the one in use.
/// </param>
/// <param name="Partition">The partition.</param>
public readonly record struct CheckpointKey(ProjectionId Projection, int Build, PartitionId Partition);
