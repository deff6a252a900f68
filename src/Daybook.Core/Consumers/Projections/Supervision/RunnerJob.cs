using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>
/// Runs a <see cref="ProjectionRunner"/> as a job. A runner handles the failures of its consumer itself. After any other exception, a new
/// runner continues from what is stored. So does one after the consumer was paused or resumed.
/// </summary>
internal sealed class RunnerJob : IAsyncDisposable
{
    private const string ProjectionJob = "projection", StandInJob = "stand-in";

    private readonly Lock _lock = new();
    private readonly HostedBuild _build;
    private readonly BuildLead? _lead;
    private readonly ConsumerPauses? _pauses; // null if it cannot be paused
    private readonly Random _random;
    private volatile ProjectionRunner _runner;
    private CancellationTokenRegistration _ownership;
    private Job? _job;
    private volatile bool _mayRestart = true;
    private volatile bool _isOutdated;
    private volatile bool _hadCaughtUp;
    private bool _isOver;

    /// <param name="build">What it runs.</param>
    /// <param name="site">The partition whose owner runs it.</param>
    /// <param name="lead">Null unless it applies all partitions.</param>
    public RunnerJob(HostedBuild build, HostedPartition site, BuildLead? lead)
    {
        _build = build;
        _lead = lead;
        _pauses = site.Feed is PartitionFeed && EventAudience.In(Context, build.Name).CanBePaused ? Context.Book?.Pauses : null;
        _random = Context.NewRandom();
        Site = site;
        Order = site.ReportOf(build.Build, build.Order);
        _runner = NewRunner();
    }

    public HostedPartition Site { get; }

    public ProjectionRunner Runner => _runner;

    /// <inheritdoc cref="RunnerSetup.Order"/>
    public OrderReport? Order { get; }

    /// <inheritdoc cref="RunnerSetup.HasCaughtUp"/>
    public bool HasCaughtUp => _hadCaughtUp || _runner.Setup.HasCaughtUp;

    /// <summary>Whether it has not yet restored what readers saw before the sink lost it.</summary>
    public bool IsRefilling =>
        (Site.Number < _build.ReplacedAt && !HasCaughtUp) || (_runner is var runner && runner.Status.Checkpoint < runner.Guard?.Highest);

    /// <summary>The status on each partition whose events it applies.</summary>
    public IEnumerable<ProjectionStatus> Statuses => _runner.Source.Statuses.Select(Describe);

    /// <summary>Whether the caller is a projection's own code, which would wait for itself if it waited for a read model.</summary>
    public static bool IsInsideProjection => Job.Current?.Options.Name is ProjectionJob or StandInJob;

    /// <summary>The same for the current build of one projection.</summary>
    public static bool IsInside(string projection) => IsInsideProjection && Job.Current!.Options.Instance == projection;

    private ProjectionRunnerContext Context => _build.Context;

    /// <summary>A stand-in has no pace, because readers are waiting for it.</summary>
    private ProjectionBuild Build => Site.IsStandIn ? new(_build.Writer) { IsStandIn = true } : _build.Build;

    /// <summary>The options of a job that calls the application's code.</summary>
    public static JobOptions OptionsOf(string name, PartitionId partition, ProjectionOptions options) => new(name)
    {
        Partition = partition, IsCritical = true, CancelsHungSteps = false,
        StuckAfter = TimeSpan.FromTicks(Math.Max(TimeSpan.TicksPerMinute, options.OverdueAfter.Ticks)),
    };

    public ProjectionStatus StatusOn(PartitionId partition) => Describe(_runner.Source.StatusOn(partition));

    /// <summary>Starts the job, unless it has started. It leaves the list with the ownership: a former owner's runner has no work, even
    /// if it is parked.</summary>
    public void Start()
    {
        if (_job is not null)
            return;
        var (name, instance) = _build.Writer switch
        {
            ISideEffect effect => (effect.JobName, effect.Name),
            _ when Site.IsStandIn => (StandInJob, _build.Name),
            var writer => (ProjectionJob, _build.IsCurrent ? _build.Name : $"{_build.Name} (build {writer.Build})"),
        };
        var options = OptionsOf(name, Site.Id, Context.Options) with { Instance = instance, HasWork = () => _runner.HasWork };
        _job = Context.Jobs.Start(options, StepAsync, CancellationToken.None);
        _ownership = Site.Ownership.UnsafeRegister(_ => Disown(), null);
    }

    /// <inheritdoc cref="ProjectionRunner.Follow"/>
    public void Follow()
    {
        lock (_lock)
            _runner.Follow(Build);
    }

    /// <summary>Like <see cref="ProjectionRunner.WaitAsync"/>, but it outlasts restarts of the runner.</summary>
    public async ValueTask<IProjectionCheckpoint> WaitAsync(BuildTarget target, CancellationToken cancellationToken)
    {
        while (true)
        {
            var runner = _runner;
            try
            {
                return await runner.WaitAsync(target, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException) when (runner != _runner)
            {
                // The next runner continues from what is stored.
            }
        }
    }

    /// <inheritdoc cref="IProjections.AcceptIncompleteAsync"/>
    public async ValueTask AcceptIncompleteAsync(CancellationToken cancellationToken)
    {
        await _runner.Setup.Completeness!.AcceptAsync(cancellationToken).ConfigureAwait(false);
        if (_runner.Source.Status is { Published.Code: ErrorCode.Truncated } parked)
            parked.Failures.TryResume(null);
    }

    /// <summary>Ends the runner, or abandons it if its code does not return. It cannot write once a later owner has claimed the
    /// partition.</summary>
    public async ValueTask DisposeAsync()
    {
        _mayRestart = false;
        _ownership.Unregister();
        if (_job is null || await Context.TryStopAsync(_job).ConfigureAwait(false))
            _runner.End(); // it may never have run
        else
            Context.LeaveBehind(_build.Writer.Projection, Site.Id);
    }

    /// <summary>A runner cannot report a call that never returns, so that comes from the job's status.</summary>
    private ProjectionStatus Describe(ProjectionStatus status)
    {
        if (status.Partition == Site.Id && _mayRestart && _job?.Status() is { IsStuck: true, State: JobState.Running } job)
            status = AsHung(status, job);
        return _build.Describe(status, Order) with { IsStandIn = Site.IsStandIn };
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
        _ownership = default; // a registration that has run keeps the former owner in memory
        _mayRestart = false;
        Context.Jobs.Remove(_job!);
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        if (_isOver)
            return AfterEnd();
        try
        {
            for (var isLast = false; !isLast;)
            {
                using var follower = _pauses?.Enter(_build.Name, Site.Feed, _runner.Setup.Pause is not null, Site.IsStandIn);
                await RunAsync(follower, job, cancellationToken).ConfigureAwait(false);
                isLast = !_isOutdated || cancellationToken.IsCancellationRequested;
                if (!isLast)
                    Replace(isPlanned: true);
            }
            if (_mayRestart)
                cancellationToken.ThrowIfCancellationRequested(); // one of its concurrent parts has failed
            _isOver = true;
            return AfterEnd();
        }
        catch (Exception)
        {
            _isOver = !_mayRestart;
            if (!_isOver)
                Replace(isPlanned: false);
            throw;
        }
        finally
        {
            if (_isOver)
                _runner.End();
        }
    }

    private Task RunAsync(ConsumerPauses.Follower? follower, Job job, CancellationToken stop)
    {
        var runner = _runner;
        if (follower is { IsOutdated: true })
        {
            _isOutdated = true;
            return runner.RunAsync(job, new CancellationToken(canceled: true)); // only releases what it holds
        }
        runner.Setup.Stopping = stop;
        return follower is null
            ? runner.RunAsync(job, stop)
            : Context.Scheduler.RunUntilAsync(token => runner.RunAsync(job, token), PauseChangedAsync, stop);

        async ValueTask PauseChangedAsync(CancellationToken token)
        {
            await follower.OutdatedAsync(token).ConfigureAwait(false);
            _isOutdated = true;
        }
    }

    /// <summary>The old runner ends last, so that its waits find the new one.</summary>
    private void Replace(bool isPlanned)
    {
        var old = _runner;
        try
        {
            _hadCaughtUp = isPlanned && HasCaughtUp;
            lock (_lock)
                _runner = NewRunner();
            _isOutdated = false;
        }
        finally
        {
            _isOver = old == _runner;
            old.End();
        }
    }

    private async ValueTask BeforeClaimAsync(CancellationToken stop)
    {
        await Context.RecordCode(_build.Name, stop).ConfigureAwait(false);
        await _build.NoteRemovalsAsync(stop).ConfigureAwait(false);
        if (_build.Order is { } order)
            await order.ChooseAsync(Site, _lead, stop).ConfigureAwait(false);
    }

    private ProjectionRunner NewRunner()
    {
        var build = Build;
        var isWatched = build.Feed is null && build.Writer is not ISideEffect;
        var setup = new RunnerSetup(build, Site, Context, _random)
        {
            Lead = _lead,
            Guard = isWatched ? Site.GuardOf(build.Writer, _lead is not null) : null,
            Completeness = isWatched ? Site.CompletenessOf(build.Writer, _lead is not null) : null,
            Order = Order,
            BeforeClaim = BeforeClaimAsync,
            Pause = _pauses?.WhyPaused(_build.Name),
        };
        return new(_lead is not null ? new OrderedBatches(setup, _build.Order!)
            : build.Writer is ISideEffect effect ? effect.BatchesOf(setup)
            : new PartitionBatches(setup));
    }
}
