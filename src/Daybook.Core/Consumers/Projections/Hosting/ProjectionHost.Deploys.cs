using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Projections;

// What a host does for deploys: it runs stand-ins, and tells the gates of read models and the sink how far its runners are.
public sealed partial class ProjectionHost : IBuildOwners
{
    /// <summary>How often a partition was attached.</summary>
    internal long Attachments => Interlocked.Read(ref _attachments);

    /// <summary>The projections that are restoring what their sink has lost.</summary>
    internal IEnumerable<ProjectionId> Refilling =>
        from build in _builds
        where build.IsCurrent
            && build.Running.Jobs.Any(job => job is { Site: { IsLive: true, IsStandIn: false }, Runner.Guard: not null, IsRefilling: true })
        select build.Writer.Projection;

    /// <summary>Whether another process writes a build for the partitions of this one.</summary>
    internal bool HasRemoteLead => Array.Exists(_builds, static build => build.Running is RemoteBuild { Lead: not null });

    /// <summary>The lead partition of each projection that has an ordered build; null until all are known.</summary>
    internal List<PartitionId>? Leads
    {
        get
        {
            List<PartitionId> leads = [];
            foreach (var orders in _builds.GroupBy(build => build.Name, build => build.Order))
            {
                if (orders.Select(order => order?.Lead).FirstOrDefault(found => found is not null) is { } lead)
                    leads.Add(lead.Partition);
                else if (orders.Any(order => order is { IsByPartition: false }))
                    return null;
            }
            return leads;
        }
    }

    Epoch? IBuildOwners.FirstEpoch => Owned(default)?.Feed.Epoch;

    ValueTask<bool> IBuildOwners.HasMovedLeadAsync(string projection, CancellationToken cancellationToken) =>
        _context.Site.Leads?.HasMovedAsync(projection, cancellationToken) ?? default;

    /// <summary>Whether the projections run on a partition for its current owner.</summary>
    internal bool Owns(PartitionId partition) => Owned(partition) is not null;

    /// <summary>The writer of the build that readers of a projection see; null if it has none.</summary>
    internal IProjectionWriter? CurrentOf(string projection) => CurrentBuild(projection)?.Writer;

    /// <summary>The <see cref="HostedBuild.Order"/> of a projection's current build.</summary>
    internal BuildOrder? OrderOf(string projection) => CurrentBuild(projection)?.Order;

    /// <summary>The partition that leads a projection's current build. That is the first one if it has no known lead.</summary>
    internal PartitionId LeadOf(string projection) => OrderOf(projection)?.Lead?.Partition ?? default;

    /// <summary>The epoch with which an owner of a partition claims a projection's current build.</summary>
    internal Epoch ClaimOf(string projection, PartitionId partition, Epoch owner) =>
        OrderOf(projection)?.Lead is { } lead && lead.Partition == partition ? lead.ClaimOf(owner) : owner;

    /// <summary>Waits until <see cref="Attachments"/> has changed.</summary>
    internal ValueTask AttachedAfterAsync(long seen, CancellationToken cancellationToken) =>
        _attaching.WaitForAsync(() => Attachments != seen, cancellationToken);

    /// <summary>The rows of a projection's current build, as owner or stand-in, with what its gate needs to know.</summary>
    internal Dictionary<PartitionId, ProjectionStatus> RunsOf(string projection) => CurrentBuild(projection) is not { } build ? []
        : StatusesOf(build).Where(status => status.IsStandIn || Owns(status.Partition)).ToDictionary(
            status => status.Partition,
            status => status with
            {
                TakenOverAt = Owned(status.Partition)?.Journal.TakenOverAt,
                IsRefilling = build.Running.JobOn(status.Partition)?.IsRefilling == true,
            });

    /// <summary>Runs one projection on a partition that another process owns, until this one attaches the partition.</summary>
    /// <returns>False if this process owns it, or the host was stopped.</returns>
    internal async ValueTask<bool> StandInAsync(
        string projection, PartitionFeed feed, IncompleteRecord incomplete, CancellationToken cancellationToken)
    {
        if (_context.Book is { } book)
            await book.Pauses.RefreshAsync(cancellationToken).ConfigureAwait(false);
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_stopped || Owns(feed.Partition))
            return false;
        _partitions.StandIns[(projection, feed.Partition)] = new HostedPartition(feed, _context)
        {
            Incomplete = incomplete, IsStandIn = true, Number = Attachments,
        };
        await PlaceAsync(feed.Partition, []).ConfigureAwait(false);
        return true;
    }

    /// <summary>Ends a stand-in; nothing happens if there is none.</summary>
    internal async ValueTask StandDownAsync(string projection, PartitionId partition)
    {
        using var turn = await _changing.EnterAsync().ConfigureAwait(false);
        if (_partitions.StandIns.TryRemove((projection, partition), out var gone))
            await PlaceAsync(partition, [gone]).ConfigureAwait(false);
    }

    /// <summary>The build that readers of a projection see; null if it has none.</summary>
    internal HostedBuild? CurrentBuild(string projection) => Array.Find(_builds, build => build.IsCurrent && build.Name == projection);

    private HostedPartition? Owned(PartitionId partition) =>
        _partitions.Attached.GetValueOrDefault(partition) is { Feed: PartitionFeed { IsStopped: false } } site ? site : null;
}
