namespace Daybook.Projections;

/// <summary>The runners of a host on partitions that other processes own. Changed by one caller at a time, read by many.</summary>
/// <param name="builds">The builds of the host. Only the current one of each projection gets a stand-in.</param>
internal sealed class HostedStandIns(HostedBuilds builds)
{
    private volatile (string Projection, AttachedPartition Attached)[] _all = [];

    public IEnumerable<AttachedBuild> Builds => _all.SelectMany(each => each.Attached.Builds);

    public IEnumerable<ProjectionStatus> Statuses => Builds.SelectMany(b => b.Runs).Select(status => status with { IsStandIn = true });

    /// <summary>Null if the projection has no stand-in there.</summary>
    public AttachedBuild[]? Find(string projection, PartitionId partition) =>
        Array.Find(_all, each => each.Projection == projection && each.Attached.Partition == partition).Attached?.Builds is [_, ..] found
            ? found
            : null;

    public ValueTask AddAsync(string projection, AttachedPartition attached, Func<Random> random)
    {
        _all = [.. _all, (projection, attached)];
        return attached.RunAsync(WantedOf(projection), random);
    }

    /// <summary>Follows a switch to another build.</summary>
    public async ValueTask UpdateAsync(string projection, Func<Random> random)
    {
        foreach (var (_, attached) in _all.Where(each => each.Projection == projection))
            await attached.RunAsync(WantedOf(projection), random).ConfigureAwait(false);
    }

    public Task RemoveAsync(Func<string, PartitionId, bool> which)
    {
        var gone = Array.FindAll(_all, each => which(each.Projection, each.Attached.Partition));
        if (gone.Length == 0)
            return Task.CompletedTask;
        _all = [.. _all.Except(gone)];
        return Task.WhenAll(gone.Select(each => each.Attached.DisposeAsync().AsTask()));
    }

    /// <summary>It has no pace: readers are waiting for it.</summary>
    private ProjectionBuild[] WantedOf(string projection) =>
        builds.CurrentOf(projection) is { } writer ? [new(writer) { IsStandIn = true }] : [];
}
