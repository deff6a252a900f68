using Daybook.Scheduling;

namespace Daybook.Orleans.Partitions;

/// <summary>Places partitions on silos, which call each other's <see cref="IPartitionService"/>.</summary>
internal sealed class SiloPlacer(BookNode book, BookSilos silos, RemoteSilos remote, Scheduler scheduler, TimeProvider time)
    : PartitionPlacer<SiloAddress>(book, silos.Self, scheduler, time)
{
    protected override string AddressOf(SiloAddress node) => BookSilos.AddressOf(node);

    protected override Task<byte[]> RequestStatusAsync(SiloAddress node) => remote.Of(node).ReportAsync();

    protected override Task<bool> PrepareAsync(SiloAddress node, PartitionId partition) => remote.PrepareAsync(node, partition);
}
