namespace Daybook.Projections;

/// <summary>
/// How one process takes part in a build, which is one copy of one version of a projection. A <see cref="HostedBuild"/> chooses the
/// implementation. Disposing it ends its runners and fails its waits. Thread-safe, but changed by one caller at a time.
/// </summary>
internal interface IBuild : IAsyncDisposable
{
    /// <summary>Its runners in this process.</summary>
    IEnumerable<RunnerJob> Jobs { get; }

    /// <summary>Whether it has reached the end of the journals once, as far as this process knows.</summary>
    bool HasCaughtUp { get; }

    /// <summary>The runner in this process that applies a partition; null if there is none.</summary>
    RunnerJob? JobOn(PartitionId partition);

    /// <summary>Null if nothing is known about the partition.</summary>
    ProjectionStatus? StatusOn(PartitionId partition);

    /// <summary>Follows a change of the partitions of this process.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="site">Where it is read now; null if nowhere in this process.</param>
    ValueTask PlaceAsync(PartitionId partition, HostedPartition? site);

    /// <summary>Waits until the build has reached a target.</summary>
    /// <returns>For a query, the checkpoints that its read must find in the sink, by partition. Otherwise empty.</returns>
    /// <exception cref="DaybookException">It is parked, paused or stopped.</exception>
    ValueTask<JournalOffset[]> ReachAsync(BuildTarget target, CancellationToken cancellationToken);

    /// <inheritdoc cref="BatchSource.Resume"/>
    void Resume(PartitionId partition, Position? skip);

    /// <inheritdoc cref="IProjections.AcceptIncompleteAsync"/>
    ValueTask AcceptIncompleteAsync(HostedPartition site, CancellationToken cancellationToken);
}
