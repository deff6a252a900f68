using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>
/// A build on one partition, if it may follow the book's order. Its sink decides that at the first claim. Until then, and if it does not,
/// the partition runs by itself. Otherwise the lead partition runs all of them, and each of the others has an <see cref="OrderFollower"/>.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and late waits may still look at it.")]
internal sealed class OrderedRunner : IProjectionRunner
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly OrderSite _site;
    private readonly ParkedPartitions _parked;
    private ProjectionBuild _build;
    private volatile Role _role;
    private volatile bool _hadCaughtUp;

    public OrderedRunner(ProjectionBuild build, OrderSite site)
    {
        (_build, _site) = (build, site);
        _parked = new ParkedPartitions(build.Writer, site.Feed.Epoch, site.Context, Restart, _ending.Token);
        _role = NewRole();
    }

    public CheckpointGuard? Guard => _role.Runner.Guard;

    public Completeness? Completeness => _role.Runner.Completeness;

    public int? Rollbacks => (_site.Order.Lead ?? this).Guard?.Rollbacks;

    public ProjectionStatus Status => _role.Runner.Status;

    public IEnumerable<ProjectionStatus> Statuses => [StatusOf(_site.Feed.Partition)];

    /// <summary>The status on each partition whose events it applies itself.</summary>
    public IEnumerable<ProjectionStatus> Runs => _role.Runner is var runner && runner is OrderFollower ? [] : runner.Statuses;

    public bool HasCaughtUp => _hadCaughtUp || _role.Runner.HasCaughtUp;

    public bool HasWork => _role.Runner.HasWork;

    /// <summary>Whether it runs all partitions, or is the one that has failed to.</summary>
    public bool IsLeading => _role.Batches?.Status.Published is { Code: not ErrorCode.Closed } status && !_site.Feed.IsStopped
        && !(status.State == ProjectionState.Stopped && _build.IsStandIn);

    /// <inheritdoc cref="OrderedBatches.HasWholeCommands"/>
    public bool HasWholeCommands => _role.Batches is { HasWholeCommands: true };

    /// <summary>A role that is about to be replaced must not look as if it had reached a resumed partition's end.</summary>
    public ProjectionStatus StatusOf(PartitionId partition)
    {
        var role = _role;
        var status = role.Batches?.StatusOf(partition) ?? role.Runner.Status;
        return role.IsOver && status.State == ProjectionState.Running ? status with { State = ProjectionState.Starting } : status;
    }

    public bool HasConfirmed(Position position, long sinceRound) => _role is var role && role.Batches is { } batches
        ? batches.Covers(position) && role.Runner.Guard?.HasConfirmed(batches.Sum.Plus(-1), sinceRound) == true
        : role.Runner.HasConfirmed(position, sinceRound);

    /// <summary>The wait outlasts a change of the role.</summary>
    public async Task WaitAsync(Position position, bool untilReleased, CancellationToken cancellationToken)
    {
        for (var runner = _role.Runner; ; runner = _role.Runner)
        {
            try
            {
                await runner.WaitAsync(position, untilReleased, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (DaybookException) when (runner != _role.Runner && (IsLeading || position.Partition == _site.Feed.Partition))
            {
            }
        }
    }

    public void Resume(Position? skip) => Resume(_site.Feed.Partition, skip);

    public void Resume(PartitionId partition, Position? skip)
    {
        if (!_parked.TryResume(partition, skip))
            _role.Runner.Resume(skip);
    }

    public void ResumeAfterTruncation() => _role.Runner.ResumeAfterTruncation();

    public void Follow(ProjectionBuild build)
    {
        lock (_lock)
            _role.Runner.Follow(_build = build);
    }

    public async Task RunAsync(Job job, CancellationToken stop)
    {
        try
        {
            for (var role = _role; await RunAsync(role, job, stop).ConfigureAwait(false); role = _role)
            {
                lock (_lock)
                    (_hadCaughtUp, _role) = (HasCaughtUp, NewRole());
                role.Runner.End();
            }
        }
        finally
        {
            await _site.Context.Scheduler.CancelAsync(_ending).ConfigureAwait(false);
            await _parked.EndAsync().ConfigureAwait(false);
        }
    }

    public void End() => _role.Runner.End();

    /// <returns>Whether another role follows.</returns>
    private async Task<bool> RunAsync(Role role, Job job, CancellationToken stop)
    {
        if (role.Batches is not null)
            _site.Order.Lead = this;
        await _site.Context.Scheduler.RunUntilAsync(token => role.Runner.RunAsync(job, token), token => OverAsync(role, token), stop)
            .ConfigureAwait(false);
        return role.IsOver && !stop.IsCancellationRequested;
    }

    private async ValueTask OverAsync(Role role, CancellationToken cancellationToken)
    {
        await _site.Order.WaitAsync(() => role.IsOver || _site.Order.IsOrdered != role.IsOrdered, cancellationToken).ConfigureAwait(false);
        role.IsOver = true;
    }

    private void Restart()
    {
        _role.IsOver = true;
        _site.Order.Wake();
    }

    private Role NewRole()
    {
        var isOrdered = _site.Order.IsOrdered;
        var setup = _site.SetupOf(_build, isOrdered, ChooseAsync);
        if (!isOrdered)
            return new(_site.Alone(setup), IsOrdered: false, null);
        if (_site.Feed.Partition != AtomicSource.Lead)
            return new(new OrderFollower(setup, _site), IsOrdered: true, null);
        var batches = new OrderedBatches(setup, _site.Feed, _site.Source, _site.Order, _parked);
        return new(new ProjectionRunner(batches), IsOrdered: true, batches);
    }

    /// <summary>Precedes each claim. A role that does not fit the stored build claims nothing, and waits to be replaced.</summary>
    private async ValueTask ChooseAsync(CancellationToken stop)
    {
        await _site.Order.ChooseAsync(_site.Feed, _site.Source, stop).ConfigureAwait(false);
        await _site.Order.WaitAsync(() => _site.Order.IsOrdered == _role.IsOrdered, stop).ConfigureAwait(false);
    }

    private sealed record Role(IProjectionRunner Runner, bool IsOrdered, OrderedBatches? Batches)
    {
        public bool IsOver { get; set; }
    }
}

/// <summary>Where an <see cref="OrderedRunner"/> runs.</summary>
/// <param name="Feed">The feed of its partition.</param>
/// <param name="Source">All journals.</param>
/// <param name="Order">What it shares with the other partitions.</param>
/// <param name="Context">What it shares with other builds.</param>
/// <param name="SetupOf">Makes the setup of a runner, given whether that reads all partitions, and what precedes its claims.</param>
/// <param name="Alone">Makes a runner for the partition alone.</param>
internal sealed record OrderSite(
    PartitionFeed Feed, AtomicSource Source, BuildOrder Order, ProjectionRunnerContext Context,
    Func<ProjectionBuild, bool, Func<CancellationToken, ValueTask>, RunnerSetup> SetupOf, Func<RunnerSetup, IProjectionRunner> Alone);
