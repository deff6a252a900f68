namespace Daybook.Projections;

// The calls that wait for the builds of a host, or resume them.
public sealed partial class ProjectionHost
{
    /// <inheritdoc/>
    public ValueTask WaitForAsync(string projection, Position position, CancellationToken cancellationToken = default) =>
        WaitAtAsync(projection, position.Partition, position, cancellationToken);

    /// <inheritdoc/>
    public void Retry(string projection, PartitionId partition) => Resume(BuildsToResume(projection, partition), partition, null);

    /// <inheritdoc/>
    public void Skip(string projection, Position position) =>
        Resume(BuildsToResume(projection, position.Partition), position.Partition, position);

    /// <summary>
    /// Resumes a projection that stopped at a failed event in a partition, by retrying or skipping that event. If a rebuild has created a
    /// second copy of the read model, only the specified copy resumes.
    /// </summary>
    /// <remarks><see cref="Retry"/> and <see cref="Skip"/> do the same for all copies.</remarks>
    /// <param name="projection">The name of the projection.</param>
    /// <param name="build">The build's number, see <see cref="IProjectionWriter.Build"/>.</param>
    /// <param name="partition">The partition.</param>
    /// <param name="skip">The offset of the event to leave out; null to try it again.</param>
    /// <exception cref="DaybookException">As for <see cref="Retry"/> and <see cref="Skip"/>.</exception>
    public void Resume(string projection, int build, PartitionId partition, JournalOffset? skip) =>
        Resume(Array.FindAll(BuildsToResume(projection, partition), each => each.Writer.Build == build), partition,
            skip is { } offset ? new Position(partition, offset) : null);

    /// <inheritdoc/>
    public async ValueTask AcceptIncompleteAsync(string projection, PartitionId partition, CancellationToken cancellationToken = default)
    {
        foreach (var build in Array.FindAll(BuildsOn(projection, partition), each => each.IsWhole))
        {
            if (build.SiteOn(partition) is not { } site || site.CompletenessOf(build.Writer, isOrdered: false) is null)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"'{projection}' is not a read model of the application, so it cannot be accepted as incomplete.");
            await build.Running.AcceptIncompleteAsync(site, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async ValueTask AcceptOrderAsync(string projection, CancellationToken cancellationToken = default)
    {
        var lead = LeadOf(projection);
        var build = Array.Find(BuildsOn(projection, lead), each => each.IsCurrent);
        var job = build is null ? null : build.Running.JobOn(lead) ?? throw build.NotOwned(lead);
        if (job?.Order is not { } order)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{projection}' is not a read model of the application, so it has no order to accept.");
        await order.AcceptAsync(job.StatusOn(lead), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until readers see a target, wherever the projection runs.</summary>
    /// <inheritdoc cref="IBuild.ReachAsync"/>
    internal ValueTask<JournalOffset[]> ReachAsync(string projection, BuildTarget target, CancellationToken cancellationToken) =>
        ReachAsync(BuildsOf(projection), target, cancellationToken);

    /// <summary>Waits until readers see a record, on behalf of the owner of a partition.</summary>
    internal async ValueTask WaitAtAsync(string projection, PartitionId owned, Position position, CancellationToken cancellationToken) =>
        await ReachAsync(BuildsOn(projection, owned), BuildTarget.Record(position) with { IsAtOwner = true }, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>Waits until every build of a projection has applied a record and keeps it through a power loss.</summary>
    /// <exception cref="DaybookException">As for <see cref="WaitForAsync"/>.</exception>
    internal async ValueTask SettleAsync(string projection, PartitionId owned, Position position, CancellationToken cancellationToken)
    {
        foreach (var build in BuildsOn(projection, owned).Where(each => each.IsWhole))
            await build.SettleAsync(position, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The runners on an owned partition of the builds that readers see, or may see one day.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: it does not run there.</exception>
    internal ProjectionRunner[] WholeRunners(string projection, PartitionId partition) =>
    [
        .. from build in BuildsOn(projection, partition)
           where build.IsWhole
           select (build.Running.JobOn(partition) ?? throw build.NotOwned(partition)).Runner,
    ];

    /// <summary>Finds a build that another process names; null if this one does not have it.</summary>
    internal HostedBuild? Find(Func<HostedBuild, bool> matches) => _stopped ? null : _builds.FirstOrDefault(matches);

    /// <summary>
    /// Readers can be switched only to a build that has caught up, and hear of it before this host does. So those that have are waited for
    /// too, unless the reader checks the position itself. One that catches up later is level with the current one at the switch.
    /// </summary>
    private async ValueTask<JournalOffset[]> ReachAsync(HostedBuild[] builds, BuildTarget target, CancellationToken token)
    {
        try
        {
            var current = Array.Find(builds, static build => build.IsCurrent) ?? builds[0];
            var stored = await current.ReachAsync(target, token).ConfigureAwait(false);
            foreach (var other in builds.Length > 1 && target.Confirms ? builds : [])
            {
                if (other != current && other is { IsWhole: true, Running.HasCaughtUp: true })
                    await ReachUnlessHaltedAsync(other, target, token).ConfigureAwait(false);
            }
            return stored;
        }
        catch (DaybookException e) when (_stopped && e.Code == ErrorCode.NotOwner)
        {
            throw Stopped("no wait can end", e);
        }
    }

    private static async ValueTask ReachUnlessHaltedAsync(HostedBuild build, BuildTarget target, CancellationToken token)
    {
        try
        {
            await build.ReachAsync(target, token).ConfigureAwait(false);
        }
        catch (DaybookException)
        {
            // It is parked or was ended, and nobody is switched to it then.
        }
    }

    /// <summary>The builds of a projection that read a partition in this process.</summary>
    private HostedBuild[] BuildsOn(string projection, PartitionId partition)
    {
        var builds = Array.FindAll(BuildsOf(projection), build => build.SiteOn(partition) is not null);
        if (builds.Length == 0 && _stopped)
            throw Stopped("none can be resumed or waited for");
        return builds.Length > 0 ? builds : throw RunnerErrors.NotOwned(projection, partition);
    }

    /// <summary>The builds on a partition. If another process has it, they are the ordered ones that this process can resume.</summary>
    private HostedBuild[] BuildsToResume(string projection, PartitionId partition)
    {
        if (_stopped || Array.Exists(BuildsOf(projection), build => build.SiteOn(partition) is { HasMoved: false }))
            return BuildsOn(projection, partition);
        var builds = Array.FindAll(BuildsOf(projection), build => build.Running is LocalBuild
            || (build.Order is { IsOrdered: true } && build.Sites.Any(site => site.IsLive)));
        return builds.Length > 0 ? builds : throw RunnerErrors.NotOwned(
            projection, partition, " Make the call in the process that owns it, or use 'daybook projections' or the dashboard.");
    }

    /// <summary>Resumes every build that is parked there; when none is, the first reports what it does instead.</summary>
    private static void Resume(HostedBuild[] builds, PartitionId partition, Position? skip)
    {
        foreach (var build in Array.FindAll(builds, MayBeParked).DefaultIfEmpty(builds[0]))
            build.Running.Resume(partition, skip);

        // Only the runner and the partition's owner know the event at which an ordered build is parked.
        bool MayBeParked(HostedBuild build) => build.Running.StatusOn(partition) is { } status
            ? status.State == ProjectionState.Parked && (skip is null || status.ParkedAt?.Position == skip)
            : build.Sites.Any(site => build.StatusOn(site).State == ProjectionState.Parked);
    }
}
