using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>
/// Runs a <see cref="RefoldRound"/> while orders wait for the read models, and whenever a read model starts, because it may have missed a
/// removal. Orders that arrive together share a round. Thread-safe.
/// </summary>
internal sealed class RefoldJob
{
    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));
    private static readonly TimeSpan s_gathering = TimeSpan.FromMilliseconds(5);

    /// <summary>No order wakes a process that owns no partition.</summary>
    private static readonly TimeSpan s_standInPause = TimeSpan.FromSeconds(5);

    /// <summary>Nothing tells a process when another one has refolded a build, or has given up.</summary>
    private static readonly TimeSpan s_watchPause = TimeSpan.FromSeconds(2);

    /// <summary>By then, a sink no longer reports a version as running whose last process had stopped before the removal.</summary>
    private static readonly TimeSpan s_longestReport = TimeSpan.FromSeconds(8);

    /// <summary>An order that nobody asks about for so long is complete, or is followed by another process.</summary>
    private static readonly TimeSpan s_kept = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly RemovalHost _host;
    private readonly BookProjections _projections;
    private readonly Action _changed;
    private readonly Job _job;
    private readonly OrderedDictionary<Guid, FollowedOrder> _orders = [];
    private readonly HashSet<ProjectionSet> _unpurged = [];
    private RemovalRegister? _register;
    private volatile List<BuildFollower> _followers = [];
    private bool _hasNewOrders;
    private int _waits;

    /// <param name="host">The book.</param>
    /// <param name="projections">Its projections.</param>
    /// <param name="jobs">Runs it.</param>
    /// <param name="changed">Is called when the outcome of an order has changed.</param>
    public RefoldJob(RemovalHost host, BookProjections projections, JobSupervisor jobs, Action changed)
    {
        _host = host;
        _projections = projections;
        _changed = changed;
        Burst = new(host);
        _job = jobs.Start(new("refold") { First = NextRun.WhenWoken, Time = host.Time, StuckAfter = TimeSpan.FromMinutes(2) }, StepAsync);
        projections.OnClaim(ClaimingAsync);
    }

    /// <summary>As of the last round.</summary>
    public IReadOnlyList<BuildFollower> Followers => _followers;

    /// <summary>Names a read model that cannot be read until an operator acts; null if there is none.</summary>
    public string? Trouble => _followers.Select(each => each.Build)
        .Select(build => build.Context.Missed.GetValueOrDefault(build.Name) is { Obstacle: not null } missed
            ? $"are not all readable. {missed.Describe(build.Writer.Projection)}"
            : null)
        .FirstOrDefault(trouble => trouble is not null);

    public RemovalBurst Burst { get; }

    public SearchedLedgers Searched { get; } = new();

    /// <summary>Fails the reads of the builds that a forced order leaves behind.</summary>
    public void Pass(FollowedOrder order)
    {
        foreach (var follower in _followers)
            follower.FailReadsIfBehind(order);
        _job.Wake(); // the next round releases a build that has just followed
    }

    /// <summary>Adds an order unless it is known.</summary>
    /// <returns>Its <see cref="FollowedOrder.Outcome"/> is null until a round has worked for the partition.</returns>
    public FollowedOrder Follow(Guid token, RemovalScope scope, PartitionId partition)
    {
        FollowedOrder? order;
        lock (_lock)
        {
            var now = _host.Time.GetTimestamp();
            Burst.Arrive(scope);
            if (_orders.TryGetValue(token, out order))
            {
                order.AskedAt = now;
                if (order.Outcome?.Owned.Contains(partition) != false)
                    return order;
                order.Outcome = null;
                order.IsSettled = false;
            }
            else
            {
                order = new(token, scope, RemovalImpact.ChangesOf(scope, _host.Services.Models.Now), now);
                _orders.Add(token, order);
                _hasNewOrders = true;
            }
        }
        _job.RunNow();
        return order;
    }

    private async ValueTask ClaimingAsync(HostedBuild build, RemovalNumbers? numbers, CancellationToken cancellationToken)
    {
        if (numbers is not null && build.IsCurrent)
            await new MissedRemovals(_host).InspectAsync([build], numbers, cancellationToken).ConfigureAwait(false);
        _job.Wake();
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        if (_host.Storage.Value is null)
            return NextRun.WhenWoken;
        var orders = await GatherAsync(cancellationToken).ConfigureAwait(false);
        if (orders.Exists(order => order.Number == 0))
        {
            await Burst.GatherAsync(Knows, cancellationToken).ConfigureAwait(false);
            orders = await GatherAsync(cancellationToken).ConfigureAwait(false);
        }
        var register = RegisterFor(orders);
        if (orders.Exists(order => order.Number == 0))
        {
            _unpurged.UnionWith(_projections.Sets);
            _waits = 0;
        }
        await register.RefreshAsync(orders, cancellationToken).ConfigureAwait(false);
        var round = new RefoldRound(_host, _projections, register, orders.Count > 0) { Job = job, Searched = Searched };
        if (register.Numbers.Last > 0)
        {
            job.Progress.Begin("refolding read models after a removal");
            await round.RunAsync(_followers, _unpurged, cancellationToken).ConfigureAwait(false);
        }
        _unpurged.IntersectWith(_projections.Sets);
        _followers = round.Followers;
        Publish(round, orders);
        return NextAfter(round, orders);
    }

    private async ValueTask<List<FollowedOrder>> GatherAsync(CancellationToken cancellationToken)
    {
        List<FollowedOrder>? orders;
        while ((orders = TakeOrders()) is null)
            await _host.Scheduler.DelayAsync(s_gathering, _host.Time, cancellationToken).ConfigureAwait(false);
        return orders;
    }

    private bool Knows(Guid token)
    {
        lock (_lock)
            return _orders.ContainsKey(token);
    }

    /// <returns>Null if more have arrived since the last call, so that further ones may follow.</returns>
    private List<FollowedOrder>? TakeOrders()
    {
        lock (_lock)
        {
            var hasNew = _hasNewOrders;
            _hasNewOrders = false;
            foreach (var old in _orders.Values.Where(order => _host.Time.GetElapsedTime(order.AskedAt) > s_kept).ToList())
                _orders.Remove(old.Token);
            return hasNew ? null : [.. _orders.Values.Where(order => !order.IsSettled)];
        }
    }

    private RemovalRegister RegisterFor(List<FollowedOrder> orders)
    {
        var isStored = _projections.Models.Plan.Site.IsFinalized();
        if (_register?.IsStored == isStored)
            return _register;
        _followers = [];
        orders.ForEach(order => order.Number = 0);
        _register = new RemovalRegister(_host, isStored);
        return _register;
    }

    private void Publish(RefoldRound round, List<FollowedOrder> orders)
    {
        var hasChanged = false;
        foreach (var order in orders)
        {
            var isKnown = _host.Time.GetElapsedTime(order.Since) > s_longestReport;
            List<ReadModelFinding> findings =
            [
                .. round.Followers.Select(each => each.FindingFor(order)).OfType<ReadModelFinding>(),
                .. round.Findings.Select(each => each.Hold != ReadModelHold.MayBeRunning ? each
                    : isKnown ? each with { Hold = ReadModelHold.Remains }
                    : ReadModelFinding.Pending),
            ];
            hasChanged |= order.Outcome?.Findings.SequenceEqual(findings) != true;
            lock (_lock)
            {
                order.Outcome = new FollowOutcome(round.Owned, findings);
                order.IsSettled |= findings.TrueForAll(each => each.Hold == ReadModelHold.Remains);
            }
        }
        if (hasChanged)
            _changed();
    }

    private NextRun NextAfter(RefoldRound round, List<FollowedOrder> orders)
    {
        if (orders.Exists(order => !order.IsSettled) || round.Followers.Exists(each => each.IsWorking)
            || (round.Followers.Count > 0 && round.Findings.Contains(ReadModelFinding.Pending)))
            return NextRun.After(s_pauses.After(++_waits));
        _waits = 0;
        var standsIn = _projections.Sets.Select(set => set.Models.Opening.Value).OfType<OpenProjections>()
            .SelectMany(RefoldRound.BuildsOf).Any(build => build.Sites.Any(site => site.IsStandIn));
        return round.IsWatching ? NextRun.After(s_watchPause) : standsIn ? NextRun.After(s_standInPause) : NextRun.WhenWoken;
    }
}
