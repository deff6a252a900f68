namespace Daybook.Projections;

/// <summary>
/// A writer in the hands of a process that does not own the journal. Such a process may know less of the journal than the one that wrote
/// the checkpoint, so it never concludes that records were lost.
/// </summary>
internal sealed class StandInWriter(IProjectionWriter writer) : IAtomicWriter
{
    public ProjectionId Projection => writer.Projection;

    public IProjectionWriter Inner => writer;

    public int Build => writer.Build;

    public bool IsAtomic => writer is IAtomicWriter { IsAtomic: true };

    public ValueTask DisownAsync(PartitionId partition, Epoch epoch, JournalOffset head, CancellationToken cancellationToken = default) =>
        throw new DaybookException(ErrorCode.Unavailable,
            $"The checkpoint of projection {Projection} is beyond offset {head}, up to which this process can read partition {partition}.");

    public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
        writer.StartAsync(partition, epoch, cancellationToken);

    public ValueTask<int> SkippedAsync(PartitionId partition, CancellationToken cancellationToken = default) =>
        writer.SkippedAsync(partition, cancellationToken);

    public ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default) =>
        writer.ApplyAsync(batch, cancellationToken);

    public ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken = default) =>
        ((IAtomicWriter)writer).ApplyAsync(batch, cancellationToken);

    public ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken = default) =>
        ((IAtomicWriter)writer).ReadPositionAsync(cancellationToken);

    public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
        writer.CaughtUpAsync(partition, epoch, cancellationToken);

    public ValueTask FlushAsync(CancellationToken cancellationToken = default) => writer.FlushAsync(cancellationToken);
}
