using Daybook.Memory;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>How a process of a book is.</summary>
/// <param name="Process">The process, for people.</param>
/// <param name="Partitions">The partitions that it owns or waits for.</param>
/// <param name="Projections">The projections and reactions that run on them.</param>
internal sealed record ProcessStatus(string Process, IReadOnlyList<PartitionStatus> Partitions, IReadOnlyList<ProjectionStatus> Projections)
{
    /// <summary>The name of this process, as leases have it too.</summary>
    public static string Here => ProcessName.Here;
}
