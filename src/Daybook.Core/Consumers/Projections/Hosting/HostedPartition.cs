using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>A partition that the consumers of this process read: as its owner, or as the stand-in for one projection.</summary>
internal sealed class HostedPartition(IEventFeed feed, ProjectionRunnerContext context) : IAsyncDisposable
{
    private CancellationTokenRegistration _lost;

    public PartitionId Id => feed.Partition;

    public IEventFeed Feed => feed;

    public SharedTail Tail { get; } = new(feed, context.Decoder, context.Options, context.Scheduler, context.Memory);

    /// <summary>The feed, in a book.</summary>
    public PartitionFeed Journal => (PartitionFeed)feed;

    /// <summary>Where the book notes read models that lack events; null outside a book.</summary>
    public IncompleteRecord? Incomplete { get; init; }

    /// <summary>Is cancelled when the feed's owner is gone.</summary>
    public CancellationToken Ownership { get; init; }

    /// <summary>Whether another process owns it, and does not run the version that this one has.</summary>
    public bool IsStandIn { get; init; }

    /// <summary>How often the host had attached a partition before this one.</summary>
    public long Number { get; init; }

    /// <summary>False once its owner is gone.</summary>
    public bool IsLive => feed is not PartitionFeed { IsStopped: true };

    /// <summary>Whether one of several owners has lost the partition. That is routine, so it reports nothing of it.</summary>
    public bool HasMoved => Incomplete is not null && context.Site.IsSpread && !IsLive;

    /// <summary>Null for anything but a read model of the application in a book.</summary>
    public OrderReport? ReportOf(ProjectionBuild build, BuildOrder? order) =>
        build.Feed is null && Incomplete is not null && build.Writer is not ISideEffect
        && EventAudience.In(context, build.Writer.Projection.Name) is { Order: { } rule, Mirror: null }
            ? new(rule, build.Writer, context.Site, Incomplete.OfWholeBuilds, order)
            : null;

    /// <summary>Null where the sink is not checked for lost commits.</summary>
    public CheckpointGuard? GuardOf(IProjectionWriter writer, bool isOrdered)
    {
        if (context.Watch is not { } watch)
            return null;
        var partitions = isOrdered ? context.Site.Index().Map.All : [Id];
        CheckpointKey[] keys = [.. partitions.Select(each => new CheckpointKey(writer.Projection, writer.Build, each))];
        return new(watch.Sink, writer, feed, keys, context.Scheduler, (from, to) => RolledBack(writer.Projection, from, to));
    }

    /// <summary>Null for anything but a read model of the application in a book.</summary>
    public Completeness? CompletenessOf(IProjectionWriter writer, bool isOrdered) =>
        Incomplete is not null && feed is PartitionFeed owned && writer is not ISideEffect
        && EventAudience.In(context, writer.Projection.Name) is { GetsNamedOnly: false } audience
            ? new(isOrdered ? Incomplete.OfWholeBuilds : Incomplete, writer, owned)
            {
                IsMirror = audience.Mirror is not null,
            }
            : null;

    /// <summary>Calls back when its owner is gone. An owner can outlive the host of a plugin, and must not keep that in memory.</summary>
    public void WhenLost(Action lost) => _lost = Ownership.UnsafeRegister(
        _ =>
        {
            _lost = default; // a registration that has run still references the token's other callbacks, and so the former owner
            lost();
        },
        null);

    public ValueTask DisposeAsync()
    {
        _lost.Unregister();
        return Tail.DisposeAsync();
    }

    private void RolledBack(ProjectionId projection, JournalOffset from, JournalOffset to)
    {
        context.Logger.RolledBack(projection.Label, Id, from, to);
        context.RolledBack(projection, Id);
    }
}
