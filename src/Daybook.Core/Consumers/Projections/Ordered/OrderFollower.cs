using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Rpc;
using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>A partition of an ordered build other than the lead. It applies nothing, but has the partition's status, and passes waits and
/// operators' calls on to the build's runner.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and late waits may still look at it.")]
internal sealed class OrderFollower(RunnerSetup setup, OrderSite site) : IProjectionRunner
{
    private readonly CancellationTokenSource _ended = new();
    private readonly RemoteLead _remote = new(setup.Writer, setup.Build.IsStandIn, site);
    private volatile bool _hasEnded;

    public CheckpointGuard? Guard => null;

    public Completeness? Completeness => Lead?.Completeness ?? setup.Completeness;

    public ProjectionStatus Status
    {
        get
        {
            var status = Lead?.StatusOf(site.Feed.Partition) ?? _remote.Status;
            return !_hasEnded && !site.Feed.IsStopped ? status : status with
            {
                State = ProjectionState.Stopped, Error = site.Feed.Stopped?.Message ?? "the host was stopped",
                Code = site.Feed.Stopped?.Code ?? ErrorCode.Closed, ParkedAt = null, IsOverdue = false,
            };
        }
    }

    public IEnumerable<ProjectionStatus> Statuses => [Status];

    public bool HasCaughtUp => Lead?.HasCaughtUp ?? _remote.HasCaughtUp;

    public bool HasWork => false;

    private OrderedRunner? Lead => site.Order.Lead;

    public bool HasConfirmed(Position position, long sinceRound) => Lead?.HasConfirmed(position, sinceRound) == true;

    public void Resume(Position? skip)
    {
        if (Lead is { } lead)
            lead.Resume(site.Feed.Partition, skip);
        else
            _remote.Resume(skip);
    }

    public void ResumeAfterTruncation()
    {
        if (Lead is { } lead)
            lead.ResumeAfterTruncation();
        else
            _remote.Queue(AtomicOrder.Accept, null);
    }

    public async Task RunAsync(Job job, CancellationToken stop)
    {
        job.Progress.Idle();
        var following = site.Context.Scheduler.RunUntilAsync(FollowAsync, site.Feed.StoppedAsync, stop);
        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!stop.IsCancellationRequested && !site.Feed.IsStopped)
            await following.ConfigureAwait(false);
    }

    public void End()
    {
        _hasEnded = true;
        site.Context.Scheduler.Interrupt(_ended);
    }

    /// <summary>The owner lists the projection as unchecked until its runner has compared the checkpoints with the journals.</summary>
    private async Task FollowAsync(CancellationToken stop)
    {
        await site.Order.WaitAsync(() => site.Source.IsSpread || site.Order.IsClaimed, stop).ConfigureAwait(false);
        await site.Feed.Bounds.CheckAsync(setup.Writer, default, stop).ConfigureAwait(false);
        if (site.Source.IsSpread)
            await _remote.FollowAsync(stop).ConfigureAwait(false);
        await site.Feed.StoppedAsync(stop).ConfigureAwait(false);
    }

    public async Task WaitAsync(Position position, bool untilReleased, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _ended.Token);
        using var unwatched = Job.SuspendWatch();
        try
        {
            while (!await TryWaitAsync(position, untilReleased, either.Token).ConfigureAwait(false))
                either.Token.ThrowIfCancellationRequested();
        }
        catch (OperationCanceledException) when (_hasEnded || cancellationToken.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw RunnerErrors.Halted(Status, null);
        }
    }

    /// <returns>False if the build has no runner at the moment, or another one.</returns>
    private async Task<bool> TryWaitAsync(Position position, bool untilReleased, CancellationToken cancellationToken)
    {
        await site.Order.WaitAsync(() => site.Source.IsSpread || Lead is not null, cancellationToken).ConfigureAwait(false);
        if (Lead is not { } lead)
            return site.Source.IsSpread && await _remote.TryWaitAsync(position, untilReleased, cancellationToken).ConfigureAwait(false);
        try
        {
            await lead.WaitAsync(position, untilReleased, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DaybookException) when (lead != Lead)
        {
            return false;
        }
    }
}
