using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// One build in one process. It chooses the <see cref="IBuild"/> that fits the build's order and the partitions of this process, and
/// repeats a wait when that changes. Changed by one caller at a time, read by many.
/// </summary>
internal sealed class HostedBuild : IAsyncDisposable
{
    private readonly HostedPartitions _partitions;
    private readonly Signal _replaced;
    private readonly Dictionary<PartitionId, (HostedPartition Site, Job Job)> _checks = [];
    private readonly AsyncLock _numbering;
    private bool _isNumbered;
    private volatile ProjectionBuild _build;
    private volatile IBuild _running;
    private volatile bool _hasEnded;

    /// <param name="build">The build.</param>
    /// <param name="order">Null unless the sink decides whether it follows the book's order.</param>
    /// <param name="partitions">The partitions of the host.</param>
    /// <param name="context">What it shares with other builds.</param>
    public HostedBuild(ProjectionBuild build, BuildOrder? order, HostedPartitions partitions, ProjectionRunnerContext context)
    {
        _build = build;
        _partitions = partitions;
        _replaced = new Signal(context.Scheduler);
        _numbering = new AsyncLock(context.Scheduler);
        Order = order;
        Context = context;
        _running = order is null ? new PartitionedBuild(this) : new RemoteBuild(this, lead: null);
    }

    public ProjectionBuild Build => _build;

    public IProjectionWriter Writer => _build.Writer;

    public string Name => Writer.Projection.Name;

    public bool IsCurrent => _build.IsCurrent;

    /// <summary>Whether it reads the journals to their ends, and so may be shown one day.</summary>
    public bool IsWhole => _build.Feed is null;

    public BuildOrder? Order { get; }

    public ProjectionRunnerContext Context { get; }

    public IBuild Running => _running;

    /// <summary>If it was current from its start, in place of another build: how many partitions the host had attached by then.</summary>
    public long ReplacedAt { get; init; }

    public IEnumerable<HostedPartition> Sites => _partitions.Of(_build);

    public ReadIndex Index => Context.Site.Index();

    public BuildLink Link => Context.LinkOf(Name);

    /// <summary>False if <see cref="Running"/> is about to be replaced.</summary>
    public bool Fits => _running switch
    {
        LocalBuild local => local.Lead == Order!.Lead && local.Site == LeadSite,
        RemoteBuild { Lead: { } lead } => lead == Order!.Lead && LeadSite is null,
        RemoteBuild => Order!.Lead is null && !Sites.Any(),
        _ => Order?.Lead is null,
    };

    private HostedPartition? LeadSite => Order?.Lead is { } lead && SiteOn(lead.Partition) is { IsLive: true } site ? site : null;

    public HostedPartition? SiteOn(PartitionId partition) => _partitions.Of(_build, partition);

    /// <summary>Follows a change of one partition, or with null of any partition or of the order.</summary>
    public async Task PlaceAsync(PartitionId? changed)
    {
        if (!Fits)
        {
            await ReplaceAsync().ConfigureAwait(false);
            changed = null;
        }
        var all = Sites.Select(site => site.Id).Union(_running.Jobs.Select(job => job.Site.Id));
        foreach (var partition in changed is { } one ? [one] : all.ToList())
        {
            var site = SiteOn(partition);
            await _running.PlaceAsync(partition, site).ConfigureAwait(false);
            if (Order?.Lead is { } lead && lead.Partition != partition && site is { IsLive: true, IsStandIn: false })
                StartCheck(site);
        }
    }

    /// <summary>Readers have begun or ceased to see it, or its pace has changed.</summary>
    public Task FollowAsync(ProjectionBuild changed)
    {
        var wasCurrent = _build.IsCurrent;
        _build = changed;
        foreach (var job in _running.Jobs)
            job.Follow();
        return wasCurrent == changed.IsCurrent ? Task.CompletedTask : PlaceAsync(null);
    }

    /// <summary>Precedes each claim. A new build reads only what earlier removals have left, so it records that it has followed them. It
    /// also begins to record its <see cref="KeyOrigins"/>, which a process of 0.6.0 would not keep up.</summary>
    public async ValueTask NoteRemovalsAsync(CancellationToken cancellationToken)
    {
        if (Context.Book is not { } book
            || Context.Audiences.GetValueOrDefault(Name) is not { Order: not null, Mirror: null, States: null })
            return;
        using (await _numbering.EnterAsync(cancellationToken).ConfigureAwait(false))
        {
            var found = !_isNumbered && Context.Site.IsFinalized()
                ? await RemovalNumbers.ReadAsync(book.Storage.Coordinator, cancellationToken).ConfigureAwait(false)
                : null;
            if (found is { Last: > 0 } && Writer is IRefoldWriter writer)
                await writer.SaveLastRemovalAsync(found.Last, onlyIfNew: true, cancellationToken).ConfigureAwait(false);
            if (found is not null && Writer is IOriginWriter origins)
                await origins.StartOriginsAsync(cancellationToken).ConfigureAwait(false);
            await Context.Claiming(this, found, cancellationToken).ConfigureAwait(false);
            _isNumbered = true;
        }
    }

    /// <inheritdoc cref="IBuild.ReachAsync"/>
    public async ValueTask<JournalOffset[]> ReachAsync(BuildTarget target, CancellationToken cancellationToken)
    {
        while (true)
        {
            var running = _running;
            try
            {
                return await running.ReachAsync(target, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NotOwner && !_hasEnded && (!Fits || running != _running))
            {
                await _replaced.WaitForAsync(() => running != _running || _hasEnded || Fits, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Waits until it has applied a record and made it durable. The sink may lose the record just before the flush, so it is
    /// confirmed again afterwards.</summary>
    public async Task SettleAsync(Position position, CancellationToken cancellationToken)
    {
        var target = new BuildTarget(TargetKind.Released, [position]) { IsAtOwner = true };
        (CheckpointGuard?, int) rollbacks;
        do
        {
            await ReachAsync(target, cancellationToken).ConfigureAwait(false);
            rollbacks = Rollbacks();
            await Writer.FlushAsync(cancellationToken).ConfigureAwait(false);
            await ReachAsync(target, cancellationToken).ConfigureAwait(false);
        }
        while (rollbacks != Rollbacks());

        (CheckpointGuard?, int) Rollbacks() =>
            _running.JobOn(position.Partition)?.Runner.Guard is { } guard ? (guard, guard.Rollbacks) : default;
    }

    /// <summary>Its row for a partition of this process. An ordered build shows as stopped where that partition is lost.</summary>
    public ProjectionStatus StatusOn(HostedPartition site)
    {
        var running = _running;
        var status = running.StatusOn(site.Id) ?? StartingOn(site);
        if (running is PartitionedBuild)
            return status;
        if (running is RemoteBuild)
            status = Describe(status with { Head = site.Feed.Head }, site.ReportOf(_build, Order));
        if (site.Journal.Stopped is { } stopped)
            return status with
            {
                State = ProjectionState.Stopped,
                Error = stopped.Message,
                Code = stopped.Code,
                ParkedAt = null,
                IsOverdue = false,
            };
        return Fits ? status : status with { State = ProjectionState.Starting, Error = null, Code = null, ParkedAt = null };
    }

    /// <summary>Its row while nothing is known.</summary>
    public ProjectionStatus StartingOn(HostedPartition site) => new()
    {
        Projection = Writer.Projection,
        Build = Writer.Build,
        IsCurrent = IsCurrent,
        Partition = site.Id,
        State = ProjectionState.Starting,
        Checkpoint = default,
        Head = site.Feed.Head,
        Order = Order is { IsOrdered: true } ? Order.Wanted : ProjectionOrder.ByPartition,
    };

    /// <summary>Adds what a runner does not know to one of its rows.</summary>
    public ProjectionStatus Describe(ProjectionStatus status, OrderReport? report)
    {
        status = status with { Build = Writer.Build, IsCurrent = IsCurrent };
        return report?.Describe(status) ?? status;
    }

    public DaybookException NotOwned(PartitionId partition) => RunnerErrors.NotOwned(Name, partition);

    public async ValueTask DisposeAsync()
    {
        _hasEnded = true;
        _replaced.Raise();
        foreach (var (_, job) in _checks.Values)
            job.Stop();
        await _running.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>The old one ends after the new one is in place, so that its waits find that.</summary>
    private async Task ReplaceAsync()
    {
        var old = _running;
        _running = Order?.Lead switch
        {
            { } lead when SiteOn(lead.Partition) is { IsLive: true } site => new LocalBuild(this, site, lead),
            { } lead => new RemoteBuild(this, lead),
            null => new PartitionedBuild(this),
        };
        _replaced.Raise();
        await old.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>An owner lists the projection as unchecked until its runner has compared the checkpoints with the journals. That runner
    /// is the lead's, so the other partitions are taken off the list here.</summary>
    private void StartCheck(HostedPartition site)
    {
        if (_checks.GetValueOrDefault(site.Id).Site == site)
            return;
        var options = new JobOptions("projection-check") { Instance = Name, Partition = site.Id };
        _checks[site.Id] = (site, Context.Jobs.StartOnce(options, async (job, token) =>
        {
            job.Progress.Idle();
            await Order!.ClaimedAsync(Context.Site.IsSpread, token).ConfigureAwait(false);
            job.Progress.Begin();
            try
            {
                await site.Journal.Bounds.CheckAsync(Writer, default, token).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NotOwner)
            {
                // The next owner checks again.
            }
        }, site.Ownership));
    }
}
