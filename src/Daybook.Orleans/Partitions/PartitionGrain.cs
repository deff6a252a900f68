using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Exists for silos of 0.3.0, which own a partition where its grain is active. Here an activation has no effect, and makes way for the silo
/// that asks for it.
/// </summary>
[GrainDirectory(Directory)]
[PartitionPlacement]
[Reentrant]
[Immovable(ImmovableKind.Any)]
internal sealed class PartitionGrain(SiloPartitions silo) : Grain, IPartitionGrain
{
    /// <summary>The grain directory of partitions.</summary>
    public const string Directory = "daybook.partitions";

    public Task ActivateAsync()
    {
        DeactivateOnIdle();
        return Task.CompletedTask;
    }

    public Task BringAsync(int partition) => silo.MoveAsync(new PartitionId(partition), new PartitionId((int)this.GetPrimaryKeyLong()));
}
