using System.Collections.Concurrent;
using Daybook.Core.Rpc;

namespace Daybook.Projections;

/// <summary>Reaches the runner of an ordered build in another process, on behalf of one partition. If the lead partition's owner has
/// another version of the projection, a stand-in runs the build, and only the sink tells how far it is. Thread-safe.</summary>
internal sealed class RemoteLead(IProjectionWriter writer, bool isStandIn, OrderSite site)
{
    private static readonly TimeSpan s_busy = TimeSpan.FromMilliseconds(200), s_idle = TimeSpan.FromSeconds(5);

    private readonly ConcurrentQueue<(AtomicOrder Order, Position? At)> _orders = new();
    private readonly TimeProvider _time = site.Context.Scheduler.RunningClock(site.Context.Time);
    private volatile ProjectionStatus? _known;

    /// <summary>The last status that has arrived, with the journal's end of now.</summary>
    public ProjectionStatus Status => (_known ?? Unknown) with { Head = site.Feed.Head };

    public bool HasCaughtUp { get; private set; }

    private ProjectionStatus Unknown => new()
    {
        Projection = writer.Projection, Build = writer.Build, Partition = site.Feed.Partition, State = ProjectionState.Starting,
        Checkpoint = default, Head = default, Order = site.Order.Wanted,
    };

    /// <inheritdoc cref="IProjectionRunner.Resume"/>
    public void Resume(Position? skip)
    {
        if (Status is var status && (status.State != ProjectionState.Parked || (skip is not null && status.ParkedAt?.Position != skip)))
            throw RunnerErrors.Refused(status, skip is null ? "is not parked" : $"is not parked at an event at {skip}");
        Queue(skip is null ? AtomicOrder.Retry : AtomicOrder.Skip, skip);
        _known = status with { State = ProjectionState.Starting, Error = null, Code = null, ParkedAt = null };
    }

    public void Queue(AtomicOrder order, Position? at) => _orders.Enqueue((order, at));

    /// <summary>Sends the queued orders and keeps the status current, until the token is cancelled.</summary>
    public async Task FollowAsync(CancellationToken stop)
    {
        for (var asked = _time.GetTimestamp(); ; await site.Context.Scheduler.DelayAsync(s_busy, _time, stop).ConfigureAwait(false))
        {
            var isSettled = Status is { State: ProjectionState.Running, Lag: 0 } && _time.GetElapsedTime(asked) < s_idle;
            if (_orders.IsEmpty && (isSettled || site.Order.Lead is not null))
                continue;
            var (order, at) = _orders.TryPeek(out var queued) ? queued : (AtomicOrder.Status, null);
            if (await TrySendAsync(order, at, stop).ConfigureAwait(false) && order != AtomicOrder.Status)
                _orders.TryDequeue(out _);
            asked = _time.GetTimestamp();
        }
    }

    /// <returns>False, after a pause, if the caller should try again.</returns>
    public async Task<bool> TryWaitAsync(Position position, bool untilReleased, CancellationToken cancellationToken)
    {
        try
        {
            var order = untilReleased ? AtomicOrder.Settle : AtomicOrder.Wait;
            if (_orders.IsEmpty && (await AskAsync(order, position, cancellationToken).ConfigureAwait(false)
                || (await ReadAsync(cancellationToken).ConfigureAwait(false) is { } stored
                    && stored.Covers(position, untilReleased))))
                return true;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.PoisonEvent)
        {
            await TrySendAsync(AtomicOrder.Status, null, cancellationToken).ConfigureAwait(false); // the caller may look at it next
            throw;
        }
        catch (DaybookException e) when (e.IsTransient || e.Code == ErrorCode.Closed)
        {
            // The lead partition is moving.
        }
        await site.Context.Scheduler.DelayAsync(s_busy / 4, _time, cancellationToken).ConfigureAwait(false);
        return false;
    }

    /// <returns>False after an error that may pass.</returns>
    private async Task<bool> TrySendAsync(AtomicOrder order, Position? at, CancellationToken cancellationToken)
    {
        try
        {
            if (!await AskAsync(order, at ?? new(site.Feed.Partition, default), cancellationToken).ConfigureAwait(false))
                await ReadAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e)
        {
            _known = Status with { State = ProjectionState.Retrying, Error = e.Message, Code = e.Code, ParkedAt = null };
            return !e.IsTransient && e.Code != ErrorCode.Closed;
        }
        return true;
    }

    /// <returns>False if the owner of the lead partition does not run the build.</returns>
    private async Task<bool> AskAsync(AtomicOrder order, Position position, CancellationToken cancellationToken)
    {
        var request = new OrderedBuildRpc(AtomicSource.Lead, new(writer.Projection, writer.Build, order, position));
        if (isStandIn || await site.Source.Owners.QueryAsync(request, cancellationToken).ConfigureAwait(false) is not { } status)
            return false;
        Learn(status);
        return true;
    }

    private async Task<AtomicCheckpoint?> ReadAsync(CancellationToken cancellationToken)
    {
        if (await site.Order.ReadAsync(site.Source.Count, cancellationToken).ConfigureAwait(false) is not { } stored)
            return null;
        var at = stored[site.Feed.Partition];
        Learn(Unknown with
        {
            Checkpoint = at, State = stored.Mark is not null && at >= site.Feed.TakenOverAt ? ProjectionState.Running : Unknown.State,
            Order = stored.Mark?.View ?? site.Order.Wanted, HasLeftOrder = stored.Mark is { HasLeft: true },
        });
        return stored;
    }

    private void Learn(ProjectionStatus status) => (_known, HasCaughtUp) = (status, HasCaughtUp || status.State == ProjectionState.Running);
}
