using System.Collections.Concurrent;

namespace Daybook.Projections;

/// <summary>
/// A consumer with a runner for each partition of this process. A read model also starts in this way: the first claim finds out whether
/// its build is ordered, and reports a sink that fails.
/// </summary>
internal sealed class PartitionedBuild(HostedBuild build) : IBuild
{
    private readonly ConcurrentDictionary<PartitionId, RunnerJob> _jobs = new();

    public IEnumerable<RunnerJob> Jobs => _jobs.Values;

    public bool HasCaughtUp => Jobs.All(job => job.HasCaughtUp || !job.Site.IsLive);

    public RunnerJob? JobOn(PartitionId partition) => _jobs.GetValueOrDefault(partition);

    public ProjectionStatus? StatusOn(PartitionId partition) => JobOn(partition)?.StatusOn(partition);

    public async ValueTask PlaceAsync(PartitionId partition, HostedPartition? site)
    {
        var before = JobOn(partition);
        if (before?.Site == site)
            return;
        var next = site is null ? null : new RunnerJob(build, site, lead: null);
        if (next is null)
            _jobs.TryRemove(partition, out _);
        else
            _jobs[partition] = next;
        if (before is not null)
            await before.DisposeAsync().ConfigureAwait(false);
        next?.Start();
    }

    /// <summary>The waits begin together, so that one round of writes can end them all.</summary>
    public async ValueTask<JournalOffset[]> ReachAsync(BuildTarget target, CancellationToken cancellationToken)
    {
        if (!target.IsResolved)
            target = await build.Index.ResolveAsync(target, isByCommand: false, cancellationToken).ConfigureAwait(false);
        var reached = await Task.WhenAll(target.Positions.Select(position => TryHereAsync(target, position, cancellationToken)))
            .ConfigureAwait(false);
        List<Position> elsewhere = [.. target.Positions.Where((_, index) => reached[index] is null)];
        if (elsewhere.Count > 0)
            await build.Link.AtOwnersAsync(target with { Positions = elsewhere }, cancellationToken).ConfigureAwait(false);
        return target.IsQuery ? [.. target.Positions.Select((position, index) => reached[index] ?? position.Offset.Plus(1))] : [];
    }

    public void Resume(PartitionId partition, Position? skip) => RequireJob(partition).Runner.Source.Resume(skip);

    public ValueTask AcceptIncompleteAsync(HostedPartition site, CancellationToken cancellationToken) =>
        RequireJob(site.Id).AcceptIncompleteAsync(cancellationToken);

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(Jobs.Select(job => job.DisposeAsync().AsTask())).ConfigureAwait(false);

    private RunnerJob RequireJob(PartitionId partition) => JobOn(partition) ?? throw build.NotOwned(partition);

    /// <returns>The stored checkpoint; null if another process runs the partition.</returns>
    private async Task<JournalOffset?> TryHereAsync(BuildTarget target, Position position, CancellationToken cancellationToken)
    {
        var job = JobOn(position.Partition);
        if (!target.IsAtOwner && job is not { Site.IsLive: true })
            return null;
        try
        {
            var one = target.Positions.Count == 1 ? target : target with { Positions = [position] };
            return (await (job ?? throw build.NotOwned(position.Partition)).WaitAsync(one, cancellationToken).ConfigureAwait(false)).Sum;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner && !target.IsAtOwner && (job!.Site.IsStandIn || !job.Site.IsLive))
        {
            return null;
        }
    }
}
