using Daybook.Core.Log;

namespace Daybook.Projections;

/// <summary>An ordered build whose lead partition this process owns, or stands in for. One runner applies all partitions.</summary>
internal sealed class LocalBuild : IBuild
{
    private readonly HostedBuild _build;
    private readonly ParkedPartitions? _parked;
    private readonly RunnerJob _job;

    public LocalBuild(HostedBuild build, HostedPartition site, BuildLead lead)
    {
        var order = build.Order!;
        _build = build;
        Lead = lead;
        if (!order.StopsAsAWhole)
            _parked = new ParkedPartitions(build.Writer, lead.ClaimOf(site.Feed.Epoch), build.Context, () => _job!.Restart());
        _job = new RunnerJob(build, site, lead, setup => new OrderedBatches(setup, site.Journal, site.Source!, order, _parked));
    }

    public BuildLead Lead { get; }

    public HostedPartition Site => _job.Site;

    public IEnumerable<RunnerJob> Jobs => [_job];

    public bool HasCaughtUp => _job.HasCaughtUp;

    private bool HasWholeCommands => _job.Runner.Merged!.HasWholeCommands;

    public RunnerJob? JobOn(PartitionId partition) => _job;

    public ProjectionStatus? StatusOn(PartitionId partition) => _job.StatusOn(partition);

    public ValueTask PlaceAsync(PartitionId partition, HostedPartition? site)
    {
        if (site == Site)
            _job.Start();
        return default;
    }

    public async ValueTask<JournalOffset[]> ReachAsync(BuildTarget target, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                var isByCommand = HasWholeCommands;
                var resolved = target.IsResolved ? target
                    : await _build.Index.ResolveAsync(target, isByCommand, cancellationToken).ConfigureAwait(false);
                var stored = await _job.WaitAsync(resolved, cancellationToken).ConfigureAwait(false);
                if (!isByCommand || _parked is null || HasWholeCommands) // it may have left the order meanwhile
                    return target.IsQuery ? ((OrderedCheckpoint)stored).Offsets : [];
            }
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner && Site.IsStandIn && !target.IsAtOwner)
        {
            return await _build.Link.AtOwnersAsync(target, cancellationToken).ConfigureAwait(false); // the owner has claimed the build
        }
    }

    public void Resume(PartitionId partition, Position? skip)
    {
        if (_parked?.TryResume(partition, skip) != true)
            _job.Runner.Resume(skip);
    }

    public ValueTask AcceptIncompleteAsync(HostedPartition site, CancellationToken cancellationToken) =>
        _job.AcceptIncompleteAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _job.DisposeAsync().ConfigureAwait(false);
        if (_parked is not null)
            await _parked.EndAsync().ConfigureAwait(false);
    }
}
