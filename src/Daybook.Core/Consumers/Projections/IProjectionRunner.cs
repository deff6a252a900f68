using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>A consumer on an owned partition: a <see cref="ProjectionRunner"/>, which documents the members, or something that passes
/// calls on to one.</summary>
internal interface IProjectionRunner
{
    CheckpointGuard? Guard { get; }

    Completeness? Completeness { get; }

    ProjectionStatus Status { get; }

    IEnumerable<ProjectionStatus> Statuses { get; }

    bool HasCaughtUp { get; }

    bool HasWork { get; }

    /// <inheritdoc cref="CheckpointGuard.Rollbacks"/>
    int? Rollbacks => Guard?.Rollbacks;

    /// <inheritdoc cref="CheckpointGuard.HasConfirmed"/>
    bool HasConfirmed(Position position, long sinceRound) => Guard?.HasConfirmed(position.Offset, sinceRound) == true;

    Task WaitAsync(Position position, bool untilReleased, CancellationToken cancellationToken);

    void Resume(Position? skip);

    void ResumeAfterTruncation();

    void Follow(ProjectionBuild build)
    {
    }

    Task RunAsync(Job job, CancellationToken stop);

    void End();
}
