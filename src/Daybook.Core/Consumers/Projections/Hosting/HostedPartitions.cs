using System.Collections.Concurrent;

namespace Daybook.Projections;

/// <summary>The partitions that a host reads. Changed by one caller at a time, read by many.</summary>
internal sealed class HostedPartitions
{
    /// <summary>Those that this process owns, or has owned last.</summary>
    public ConcurrentDictionary<PartitionId, HostedPartition> Attached { get; } = new();

    /// <summary>Those on which it stands in, by the name of the projection.</summary>
    public ConcurrentDictionary<(string Projection, PartitionId Partition), HostedPartition> StandIns { get; } = new();

    /// <summary>Only the current build of a projection gets a stand-in.</summary>
    public HostedPartition? Of(ProjectionBuild build, PartitionId partition) =>
        (build.IsCurrent ? StandIns.GetValueOrDefault((build.Writer.Projection.Name, partition)) : null)
        ?? Attached.GetValueOrDefault(partition);

    /// <summary>In ascending order.</summary>
    public IEnumerable<HostedPartition> Of(ProjectionBuild build) => Attached.Keys.Union(StandIns.Keys.Select(key => key.Partition))
        .Order().Select(partition => Of(build, partition)).OfType<HostedPartition>();
}
