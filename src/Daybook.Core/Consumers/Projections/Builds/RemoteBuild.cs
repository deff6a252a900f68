using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// A build that another process runs. One job keeps its status on the partitions of this process, and sends the commands of operators. If
/// the lead partition's owner has another version of the projection, a stand-in runs the build, and only the sink tells how far it is.
/// </summary>
/// <param name="build">The build.</param>
/// <param name="lead">Its lead; null in a process without partitions, which does not know whether it has one.</param>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and late waits may still look at it.")]
internal sealed class RemoteBuild(HostedBuild build, BuildLead? lead) : IBuild
{
    private static readonly TimeSpan s_busy = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_idle = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<PartitionId, ProjectionStatus> _known = new();
    private readonly ConcurrentQueue<(RunnerCommand Command, Position At)> _commands = new();
    private readonly Scheduler _scheduler = build.Context.Scheduler;
    private readonly TimeProvider _time = build.Context.Scheduler.RunningClock(build.Context.Time);
    private readonly Signal _sent = new(build.Context.Scheduler);
    private readonly CancellationTokenSource _ended = new();
    private volatile Job? _job;
    private volatile StrongBox<long>? _failingSince;

    public BuildLead? Lead => lead;

    public IEnumerable<RunnerJob> Jobs => [];

    public bool HasCaughtUp { get; private set; }

    private List<HostedPartition> Owned => [.. build.Sites.Where(site => site is { IsLive: true, IsStandIn: false })];

    public RunnerJob? JobOn(PartitionId partition) => null;

    public ProjectionStatus? StatusOn(PartitionId partition) => _known.GetValueOrDefault(partition);

    /// <summary>A sole owner gets the lead partition next, so it asks nobody.</summary>
    public ValueTask PlaceAsync(PartitionId partition, HostedPartition? site)
    {
        _known.TryRemove(partition, out _);
        if (lead is not null && site is { IsLive: true, IsStandIn: false } && build.Context.Site.IsSpread)
            _job ??= build.Context.Jobs.Start(new("projection-status") { Instance = build.Name }, FollowAsync, _ended.Token);
        return default;
    }

    public async ValueTask<JournalOffset[]> ReachAsync(BuildTarget target, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _ended.Token);
        using var unwatched = Job.SuspendWatch();
        try
        {
            await _sent.WaitForAsync(() => _commands.IsEmpty, either.Token).ConfigureAwait(false); // no wait overtakes a retry
            if (!target.IsAtOwner)
                return await build.Link.ReachAsync(target, lead?.Partition, either.Token).ConfigureAwait(false);
            while (!await TryWaitAtLeadAsync(target, either.Token).ConfigureAwait(false))
                await _scheduler.DelayAsync(s_busy / 4, _time, either.Token).ConfigureAwait(false);
            return [];
        }
        catch (OperationCanceledException) when (_ended.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new DaybookException(ErrorCode.NotOwner, $"Projection {build.Writer.Projection} has moved or stopped.");
        }
        catch (DaybookException e) when (e.Code == ErrorCode.PoisonEvent && _job is not null)
        {
            await TryAsync(RefreshAsync(cancellationToken)).ConfigureAwait(false); // the caller may look at the status next
            throw;
        }
    }

    /// <summary>This process knows the event only if it owns that partition. The lead checks the others.</summary>
    public void Resume(PartitionId partition, Position? skip)
    {
        var owned = Owned;
        var site = owned.Find(each => each.Id == partition) ?? owned.FirstOrDefault() ?? throw build.NotOwned(partition);
        var status = build.StatusOn(site);
        if (status.State != ProjectionState.Parked || (skip?.Partition == site.Id && status.ParkedAt?.Position != skip))
            throw RunnerErrors.Refused(status, skip is null ? "is not parked" : $"is not parked at an event at {skip}");
        _commands.Enqueue((skip is null ? RunnerCommand.Retry : RunnerCommand.Skip, skip ?? new(site.Id, default)));
        _known[site.Id] = status with { State = ProjectionState.Starting, Error = null, Code = null, ParkedAt = null };
    }

    public async ValueTask AcceptIncompleteAsync(HostedPartition site, CancellationToken cancellationToken)
    {
        await site.Incomplete!.OfWholeBuilds.AcceptAsync(build.Writer.Projection, cancellationToken).ConfigureAwait(false);
        if (_job is not null)
            _commands.Enqueue((RunnerCommand.Accept, new(site.Id, default)));
    }

    public async ValueTask DisposeAsync() =>
        await _scheduler.CancelAsync(_ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <returns>False if the caller should try again.</returns>
    private async Task<bool> TryWaitAtLeadAsync(BuildTarget target, CancellationToken token)
    {
        var position = target.Positions[0];
        if (build.SiteOn(position.Partition) is not { IsLive: true })
            throw build.NotOwned(position.Partition);
        try
        {
            var command = target.Kind == TargetKind.Released ? RunnerCommand.Settle : RunnerCommand.Wait;
            return _job is not null && (await TrySendAsync(command, position, token).ConfigureAwait(false)
                || (await ReadSinkAsync(token).ConfigureAwait(false) is { } stored && target.IsReachedBy(stored)));
        }
        catch (DaybookException e) when (IsMoving(e))
        {
            return false;
        }
    }

    private async ValueTask<NextRun> FollowAsync(Job job, CancellationToken stop)
    {
        job.Progress.Idle();
        for (var asked = _time.GetTimestamp(); ; await _scheduler.DelayAsync(s_busy, _time, stop).ConfigureAwait(false))
        {
            while (_commands.TryPeek(out var next) && await TryAsync(TrySendAsync(next.Command, next.At, stop)).ConfigureAwait(false))
            {
                _commands.TryDequeue(out _);
                _sent.Raise();
            }
            if (!_commands.IsEmpty || (Owned.TrueForAll(IsAtRest) && _time.GetElapsedTime(asked) < s_idle))
                continue;
            asked = _time.GetTimestamp();
            await TryAsync(RefreshAsync(stop)).ConfigureAwait(false);
        }
    }

    /// <summary>Whether the status will not change by itself. The lead may learn of a pause a little later than this process.</summary>
    private bool IsAtRest(HostedPartition site) => StatusOn(site.Id) is { } status
        && (build.Context.Book!.Pauses.IsPaused(build.Name) ? status.State == ProjectionState.Paused
            : status.State == ProjectionState.Running && status.Checkpoint >= site.Feed.Head);

    /// <summary>Shows the failure of a request in the status.</summary>
    /// <returns>False after an error that may pass.</returns>
    private async Task<bool> TryAsync(Task request)
    {
        try
        {
            await request.ConfigureAwait(false);
            _failingSince = null;
            return true;
        }
        catch (DaybookException e)
        {
            var since = _failingSince ??= new(_time.GetTimestamp());
            var isOverdue = build.Context.IsOverdue(_time.GetElapsedTime(since.Value));
            foreach (var site in Owned)
            {
                var status = build.StatusOn(site) with { State = ProjectionState.Retrying, IsOverdue = isOverdue, ParkedAt = null };
                Learn(status with { Error = e.Message, Code = e.Code });
            }
            return !IsMoving(e);
        }
    }

    /// <returns>False if the owner of the lead partition does not run the build.</returns>
    private async Task<bool> TrySendAsync(RunnerCommand command, Position position, CancellationToken token)
    {
        var request = new OrderedBuildRpc(lead!.Partition, new(build.Writer.Projection, build.Writer.Build, command, position));
        if (await build.Index.Owners.QueryAsync(request, token).ConfigureAwait(false) is not { } status)
            return false;
        Learn(status);
        return true;
    }

    private async Task RefreshAsync(CancellationToken token)
    {
        if (Owned is not [_, ..] owned)
            return;
        var request = new BuildStatusesRpc(lead!.Partition, build.Writer.Projection, build.Writer.Build, owned.ConvertAll(site => site.Id));
        var statuses = await build.Index.Owners.QueryAsync(request, token).ConfigureAwait(false);
        statuses.ForEach(Learn);
        if (statuses is [])
            await ReadSinkAsync(token).ConfigureAwait(false);
    }

    private async Task<OrderedCheckpoint?> ReadSinkAsync(CancellationToken token)
    {
        if (await build.Order!.ReadAsync(token).ConfigureAwait(false) is not { } stored)
            return null;
        foreach (var site in Owned)
        {
            var hasArrived = stored.Position is not null && stored[site.Id] >= site.Journal.TakenOverAt;
            var whole = build.StartingOn(site) with { State = hasArrived ? ProjectionState.Running : ProjectionState.Starting };
            Learn(new BuildStatus(whole, stored, stored.Mark).On(site.Id, site.Feed.Head));
        }
        return stored;
    }

    private void Learn(ProjectionStatus status)
    {
        _known[status.Partition] = status;
        HasCaughtUp |= status.State == ProjectionState.Running;
    }

    private static bool IsMoving(DaybookException error) => error.IsTransient || error.Code == ErrorCode.Closed;
}
