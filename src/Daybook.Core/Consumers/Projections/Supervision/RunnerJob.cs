using Daybook.Jobs;
using Daybook.Reactions;

namespace Daybook.Projections;

/// <summary>
/// Runs one consumer on one partition as a job. A runner handles the failures of its consumer itself. After any other exception, a new
/// runner continues from what is stored.
/// </summary>
internal sealed class RunnerJob(ProjectionBuild build, Func<ProjectionBuild, IProjectionRunner> create, ProjectionRunnerContext context)
    : IAsyncDisposable
{
    private const string ProjectionJob = "projection", StandInJob = "stand-in";

    private readonly Lock _lock = new();
    private ProjectionBuild _build = build;
    private volatile IProjectionRunner _runner = create(build);
    private CancellationTokenRegistration _ownership;
    private Job? _job;
    private volatile bool _mayRestart = true;
    private bool _isOver;

    public IProjectionRunner Runner => _runner;

    /// <inheritdoc cref="RunnerSetup.Order"/>
    public OrderReport? Order { get; init; }

    /// <summary>The runner cannot report a call that never returns, so that comes from the job's status.</summary>
    public IEnumerable<ProjectionStatus> Statuses => _mayRestart && _job?.Status() is { IsStuck: true, State: JobState.Running } job
        ? _runner.Statuses.Select(status => AsHung(status, job))
        : _runner.Statuses;

    /// <summary>Whether the caller is a projection's own code, which would wait for itself if it waited for a read model.</summary>
    public static bool IsInsideProjection => Job.Current?.Options.Name is ProjectionJob or StandInJob;

    /// <summary>The options of a job that calls the application's code.</summary>
    public static JobOptions OptionsOf(string name, PartitionId partition, ProjectionOptions options) => new(name)
    {
        Partition = partition, IsCritical = true, CancelsHungSteps = false,
        StuckAfter = TimeSpan.FromTicks(Math.Max(TimeSpan.TicksPerMinute, options.OverdueAfter.Ticks)),
    };

    /// <param name="partition">Where it runs.</param>
    /// <param name="ownership">Takes the job off the list. A former owner's runner has no work, even if it is parked.</param>
    public void Start(PartitionId partition, CancellationToken ownership)
    {
        var (name, instance) = _build.Writer switch
        {
            SideEffect effect => (effect.JobName, effect.Name),
            var standIn when _build.IsStandIn => (StandInJob, standIn.Projection.Name),
            var writer => (ProjectionJob, _build.IsCurrent ? writer.Projection.Name : $"{writer.Projection.Name} (build {writer.Build})"),
        };
        _job = context.Jobs.Start(
            OptionsOf(name, partition, context.Options) with { Instance = instance, HasWork = () => _runner.HasWork }, StepAsync,
            CancellationToken.None);
        _ownership = ownership.UnsafeRegister(_ => Disown(), null);
    }

    /// <inheritdoc cref="ProjectionRunner.Follow"/>
    public void Follow(ProjectionBuild changed)
    {
        lock (_lock)
            _runner.Follow(_build = changed);
    }

    /// <summary>Like <see cref="ProjectionRunner.WaitAsync"/>, but the wait outlasts a restart.</summary>
    public async Task WaitForAsync(Position position, CancellationToken cancellationToken)
    {
        for (var runner = _runner; ; runner = _runner)
        {
            try
            {
                await runner.WaitAsync(position, untilReleased: false, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (DaybookException) when (runner != _runner)
            {
            }
        }
    }

    /// <summary>Ends the runner, or abandons it if its code does not return. It cannot write once a later owner has claimed the
    /// partition.</summary>
    public async ValueTask DisposeAsync()
    {
        _mayRestart = false;
        _ownership.Unregister();
        if (_job is null || await context.TryStopAsync(_job).ConfigureAwait(false))
            _runner.End(); // it may never have run
        else
            context.LeaveBehind(_build.Writer.Projection, _runner.Status.Partition);
    }

    private static ProjectionStatus AsHung(ProjectionStatus status, JobStatus job) =>
        status is { State: ProjectionState.Running or ProjectionState.CatchingUp, Error: null }
            ? status with { IsOverdue = true, Error = $"It makes no progress at {new Position(status.Partition, status.Checkpoint)}"
                + (job.Activity is null ? "." : $" while {job.Activity}.") }
            : status;

    /// <summary>A runner that has stopped for good stays in the list while its partition is owned.</summary>
    private NextRun AfterEnd() => _mayRestart && _runner.Status is { State: ProjectionState.Stopped, Error: { } error }
        ? NextRun.Blocked(error, Timeout.InfiniteTimeSpan)
        : NextRun.Done;

    private void Disown()
    {
        _mayRestart = false;
        context.Jobs.Remove(_job!);
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        if (_isOver)
            return AfterEnd();
        var runner = _runner;
        try
        {
            await runner.RunAsync(job, cancellationToken).ConfigureAwait(false);
            if (_mayRestart)
                cancellationToken.ThrowIfCancellationRequested(); // one of its concurrent parts has failed
            return AfterEnd();
        }
        catch (Exception) when (_mayRestart)
        {
            lock (_lock)
                _runner = create(_build);
            throw;
        }
        finally
        {
            _isOver = runner == _runner;
            runner.End();
        }
    }
}
