using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>Runs one build of a projection while a partition is owned here.</summary>
internal interface IProjectionRunner
{
    /// <summary>Null where the sink is not checked for lost commits.</summary>
    CheckpointGuard? Guard { get; }

    /// <summary>Null for anything but a read model of the application in a book.</summary>
    Completeness? Completeness { get; }

    /// <summary>The status of the runner as a whole.</summary>
    ProjectionStatus Status { get; }

    /// <summary>The status on each partition that it reads.</summary>
    IEnumerable<ProjectionStatus> Statuses { get; }

    /// <summary>True from just before the sink is notified that the end of the journal was reached.</summary>
    bool HasCaughtUp { get; }

    /// <inheritdoc cref="JobOptions.HasWork"/>
    bool HasWork { get; }

    /// <summary>Completes when the record at a position has been applied; fails when it cannot be for now.</summary>
    Task WaitForAsync(Position position, CancellationToken cancellationToken);

    /// <summary>Completes when the runner could start again without the record at a position and all before it.</summary>
    Task WaitUntilReleasedAsync(Position position, CancellationToken cancellationToken) => WaitForAsync(position, cancellationToken);

    /// <inheritdoc cref="RunnerStatus.Resume"/>
    void Resume(Position? skip);

    /// <inheritdoc cref="RunnerStatus.ResumeAfterTruncation"/>
    void ResumeAfterTruncation();

    /// <summary>Readers have begun or ceased to see its build.</summary>
    void Follow(ProjectionBuild build)
    {
    }

    /// <summary>Runs until a later owner takes over, the feed ends or the token is cancelled, and reports to the job. Call it once.
    /// </summary>
    Task RunAsync(Job job, CancellationToken stop);

    /// <summary>Shows it as stopped, and fails the waits for it. It must not be running. Can be repeated.</summary>
    void End();
}
