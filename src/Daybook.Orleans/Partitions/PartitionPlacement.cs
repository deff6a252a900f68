using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace Daybook.Orleans.Partitions;

/// <summary>Places the grain of a partition where the partition belongs.</summary>
[GenerateSerializer]
[Immutable]
internal sealed class PartitionPlacement : PlacementStrategy;

/// <inheritdoc cref="PartitionPlacement"/>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class PartitionPlacementAttribute() : PlacementAttribute(new PartitionPlacement());

/// <summary>Answers Orleans when it activates the grain of a partition.</summary>
internal sealed class PartitionDirector(SiloPartitions silo) : IPlacementDirector
{
    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context) =>
        Task.FromResult(silo.Choose(new PartitionId((int)target.GrainIdentity.GetIntegerKey()), context.GetCompatibleSilos(target)));
}
