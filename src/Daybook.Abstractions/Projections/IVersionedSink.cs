namespace Daybook.Projections;

/// <summary>A sink that can report how far each stored version of a projection has come, whichever process runs it.</summary>
internal interface IVersionedSink
{
    /// <summary>A number that changes when tables may have been dropped or created. Earlier checkpoints prove nothing then.</summary>
    long Layout => 0;

    /// <summary>The projections whose tables were missing at the last look, each with a description.</summary>
    IEnumerable<KeyValuePair<ProjectionId, string>> Missing => [];

    /// <summary>Reads, at one moment, the checkpoints of all versions that have the names of these projections.</summary>
    /// <param name="projections">The projections.</param>
    /// <param name="isBackground">Whether no reader waits for it. It then shares the connections of the projections.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException">The sink cannot be read.</exception>
    ValueTask<IReadOnlyList<VersionCheckpoint>> ReadVersionsAsync(
        IReadOnlyList<ProjectionId> projections, bool isBackground, CancellationToken cancellationToken);

    /// <summary>Finds the build of the <see cref="IComputedProjection.FormerVersion"/> that readers of a projection see.</summary>
    /// <returns>A writer that runs the projection's code on that build; null if there is none.</returns>
    /// <exception cref="DaybookException">The sink cannot be read.</exception>
    ValueTask<IProjectionWriter?> FormerWriterAsync(ProjectionId projection, CancellationToken cancellationToken) => default;
}

/// <summary>The checkpoint of a version's current build on one partition.</summary>
/// <param name="Projection">The name and version.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Next">The offset of the first record not yet applied.</param>
/// <param name="Epoch">The latest epoch that has claimed any build of the version.</param>
/// <param name="HasCaughtUp">Whether it has ever reached the end of the journal.</param>
/// <param name="Book">The book whose offsets it counts; null if that was not recorded.</param>
internal sealed record VersionCheckpoint(
    ProjectionId Projection, PartitionId Partition, JournalOffset Next, Epoch Epoch, bool HasCaughtUp, string? Book)
{
    /// <summary>What its runner has reported in the last few seconds; null if none has.</summary>
    public ProjectionState? State { get; init; }

    /// <summary>The error in that report.</summary>
    public string? Error { get; init; }

    /// <summary>Whether readers of the requested version see this one instead, see
    /// <see cref="ProjectionAttribute.ServePreviousVersion"/> and <see cref="IComputedProjection.FormerVersion"/>.</summary>
    public bool IsLent { get; init; }

    /// <summary>Whether the sink has a view without a version for the projection, and that shows this one.</summary>
    public bool IsShown { get; init; }

    /// <summary>Whether what readers of the requested version select from does not exist.</summary>
    public bool IsMissing { get; init; }
}
