using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Projections;

/// <summary>The partition on which a <see cref="RunnerJob"/> runs.</summary>
/// <param name="Feed">Its feed.</param>
/// <param name="Source">All journals; null outside a book.</param>
/// <param name="Context">What all builds share.</param>
/// <param name="SetupOf">Makes the setup of a runner, given its lead if it reads all partitions, and what precedes its claims.</param>
/// <param name="Alone">Makes the batches of this partition alone.</param>
internal sealed record RunnerSite(
    IEventFeed Feed, OrderedSource? Source, ProjectionRunnerContext Context,
    Func<ProjectionBuild, BuildLead?, Func<CancellationToken, ValueTask>, RunnerSetup> SetupOf, Func<RunnerSetup, BatchSource> Alone)
{
    /// <summary>The feed, in a book.</summary>
    public PartitionFeed Journal => (PartitionFeed)Feed;
}
