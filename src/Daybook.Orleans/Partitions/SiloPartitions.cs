using Daybook.Scheduling;

namespace Daybook.Orleans.Partitions;

/// <summary>The book of this silo, and where its partitions should be.</summary>
internal sealed class SiloPartitions(IBookHost host, BookSilos silos, RemoteSilos remote, Scheduler scheduler, TimeProvider time)
{
    private SiloPlacer? _placer;

    public Scheduler Scheduler => scheduler;

    public TimeProvider Time => time;

    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/> while the host is not running.</exception>
    public Book Book => host.Local!;

    /// <inheritdoc cref="Book"/>
    public BookNode Node => host.Node;

    /// <inheritdoc cref="Book"/>
    public SiloPlacer Placer => _placer
        ?? LazyInitializer.EnsureInitialized(ref _placer, () => new(Node, silos, remote, scheduler, scheduler.RunningClock(time)));

    /// <summary>The silos that have this book and can serve it; empty until that is known.</summary>
    public IReadOnlyList<SiloAddress> Serving => _placer?.Serving ?? [];

    /// <summary>The partition of a stream.</summary>
    public PartitionId Of(StreamId stream) => Node.PartitionOf(stream);

    /// <summary>Whether the partition of a stream belongs on this silo.</summary>
    public bool Has(StreamId stream) => silos.Self.Equals(PlaceOf(Of(stream)));

    /// <summary>The silo of a partition if it is among the given ones, and otherwise one of those, preferably one that serves.</summary>
    public SiloAddress Choose(PartitionId partition, IEnumerable<SiloAddress> compatible)
    {
        var able = silos.Among(compatible);
        if (PlaceOf(partition) is { } place && able.Contains(place))
            return place;
        var preferred = able.Intersect(Serving).ToArray() is [_, ..] serving ? serving : able;
        return preferred[partition.Value % preferred.Length];
    }

    /// <summary>Records that an operator wants a partition on the silo of another one.</summary>
    public Task MoveAsync(PartitionId partition, PartitionId beside) => PlaceOf(beside) is { } silo
        ? Node.RecordMoveAsync(partition, BookSilos.AddressOf(silo), silos.Active().Select(BookSilos.AddressOf)).AsTask()
        : throw new DaybookException(ErrorCode.Unavailable, $"Partition {beside} has no silo at the moment; nothing was moved.");

    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: this silo's book is not known to be the
    /// cluster's, or has stopped and may continue with another id.</exception>
    public BookDescription Describe() => (Node.Stop ?? Placer.WhyNotAdmitted) is { } why
        ? throw new DaybookException(ErrorCode.Unavailable, why.Message)
        : new(Node.Book, Node.Partitions, Node.Placement.ToStored(), Node.Level.Value);

    private SiloAddress? PlaceOf(PartitionId partition) => _placer?.Places.ElementAtOrDefault(partition.Value);
}
