using Daybook.Core.Log;

namespace Daybook.Projections;

/// <summary>An ordered build whose lead partition this process owns, or stands in for. One runner applies all partitions.</summary>
internal sealed class LocalBuild : IBuild
{
    private readonly HostedBuild _build;
    private readonly RunnerJob _job;

    public LocalBuild(HostedBuild build, HostedPartition site, BuildLead lead)
    {
        _build = build;
        Lead = lead;
        _job = new RunnerJob(build, site, lead);
    }

    public BuildLead Lead { get; }

    public HostedPartition Site => _job.Site;

    public IEnumerable<RunnerJob> Jobs => [_job];

    public bool HasCaughtUp => _job.HasCaughtUp;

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
            var isByCommand = ((OrderedBatches)_job.Runner.Source).HasWholeCommands;
            var resolved = await _build.Index.ResolveAsync(target, isByCommand, cancellationToken).ConfigureAwait(false);
            var stored = await _job.WaitAsync(resolved, cancellationToken).ConfigureAwait(false);
            return target.IsQuery ? ((OrderedCheckpoint)stored).Offsets : [];
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner && Site.IsStandIn && !target.IsAtOwner)
        {
            return await _build.Link.AtOwnersAsync(target, cancellationToken).ConfigureAwait(false); // the owner has claimed the build
        }
    }

    public void Resume(PartitionId partition, Position? skip) => _job.Runner.Source.Resume(skip);

    public ValueTask AcceptIncompleteAsync(HostedPartition site, CancellationToken cancellationToken) =>
        _job.AcceptIncompleteAsync(cancellationToken);

    public ValueTask DisposeAsync() => _job.DisposeAsync();
}
