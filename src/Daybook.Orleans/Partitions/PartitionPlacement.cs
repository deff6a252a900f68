using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace Daybook.Orleans.Partitions;

/// <summary>Places the grain of a partition where <see cref="PartitionPlaces"/> has it.</summary>
[GenerateSerializer]
[Immutable]
internal sealed class PartitionPlacement : PlacementStrategy;

/// <inheritdoc cref="PartitionPlacement"/>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class PartitionPlacementAttribute() : PlacementAttribute(new PartitionPlacement());

/// <summary>Answers Orleans when it activates the grain of a partition.</summary>
internal sealed class PartitionDirector(SiloPartitions silo, BookSilos book) : IPlacementDirector
{
    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        var silos = book.Among(context.GetCompatibleSilos(target));
        var partition = (int)target.GrainIdentity.GetIntegerKey();
        return Task.FromResult(PartitionPlaces.Of(Math.Max(silo.Count, partition + 1), silos, silo.Node.Moved)[partition]);
    }
}
