using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Has the silo of its activation own a partition. Orleans may activate it twice for a while: the lease of the partition decides which of
/// the two silos owns it, and its journal keeps the other one from writing.
/// </summary>
[GrainDirectory(Directory)]
[PartitionPlacement]
[Reentrant]
[CollectionAgeLimit(AlwaysActive = true)]
[Immovable(ImmovableKind.Any)]
internal sealed class PartitionGrain(SiloPartitions silo, BookSilos silos) : Grain, IPartitionGrain
{
    /// <summary>The grain directory of partitions.</summary>
    public const string Directory = "daybook.partitions";

    /// <summary>Begins with the activation.</summary>
    public Stay Stay { get; private set; }

    private PartitionId Partition => new((int)this.GetPrimaryKeyLong());

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        Stay = new Stay(silo.Time);
        silo.Take(Partition, this);
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
        silo.ReleaseAsync(Partition, this);

    public Task ActivateAsync() => Task.CompletedTask;

    public Task BringAsync(int partition) => silo.Node.RecordMoveAsync(
        new PartitionId(partition), PartitionPlaces.AddressOf(silos.Self), silos.Active().Select(PartitionPlaces.AddressOf)).AsTask();
}
