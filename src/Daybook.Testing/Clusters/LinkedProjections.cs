using System.Runtime.CompilerServices;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Testing.Clusters;

/// <summary>Read models whose projections write through a link that can fail. Tests read them directly.</summary>
internal sealed class LinkedProjections(MemoryProjections sink, StrongBox<Guid?> stored, SimulatedLink link, Scheduler process)
    : IProjectionSink, ICheckpointSink, IRollbackAwareSink, ILocatedSink
{
    public bool CanRollBack => false;

    public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new LinkedWriter(sink.Writer(projection), link, process);

    public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => sink.ReadModel(projection);

    public ICheckpoints Checkpoints(string name) => sink.Checkpoints(name);

    public ValueTask<IReadOnlyList<JournalOffset>?> ReadCheckpointsAsync(
        IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken = default) =>
        link.CallAsync(process, () => ((IRollbackAwareSink)sink).ReadCheckpointsAsync(keys, cancellationToken), cancellationToken);

    public ValueTask<string> LocateAsync(CancellationToken cancellationToken) => new("simulated sink");

    public async ValueTask WriteMarkAsync(Guid mark, CancellationToken cancellationToken) =>
        await link.ForWrite().CallAsync(process, () => new ValueTask<Guid?>(stored.Value = mark), cancellationToken).ConfigureAwait(false);

    public ValueTask<Guid?> ReadMarkAsync(CancellationToken cancellationToken) =>
        link.CallAsync(process, () => new ValueTask<Guid?>(stored.Value), cancellationToken);

    private sealed class LinkedWriter(IProjectionWriter writer, SimulatedLink link, Scheduler process) : IAtomicWriter, IRefoldWriter
    {
        public ProjectionId Projection => writer.Projection;

        public ValueTask<string?> ChooseOrderAsync(PartitionId partition, Epoch epoch, string? start,
            CancellationToken cancellationToken) =>
            link.CallAsync(
                process, () => ((IAtomicWriter)writer).ChooseOrderAsync(partition, epoch, start, cancellationToken),
                cancellationToken);

        public ValueTask<string?> ReadCurrentPositionAsync(CancellationToken cancellationToken) =>
            link.CallAsync(process, () => ((IAtomicWriter)writer).ReadCurrentPositionAsync(cancellationToken), cancellationToken);

        public ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken = default) =>
            link.CallAsync(process, () => ((IAtomicWriter)writer).ReadPositionAsync(cancellationToken), cancellationToken);

        public ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken = default) =>
            link.ForWrite().CallAsync(process, () => ((IAtomicWriter)writer).ApplyAsync(batch, cancellationToken), CancellationToken.None);

        public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
            link.ForWrite().CallAsync(process, () => writer.StartAsync(partition, epoch, cancellationToken), cancellationToken);

        public ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default) =>
            link.ForWrite().CallAsync(process, () => writer.ApplyAsync(batch, cancellationToken), CancellationToken.None);

        public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
            link.CallAsync(process, () => writer.CaughtUpAsync(partition, epoch, cancellationToken), cancellationToken);

        public ValueTask<ReadModelProgress> ReadProgressAsync(CancellationToken cancellationToken = default) =>
            link.CallAsync(process, () => ((IRefoldWriter)writer).ReadProgressAsync(cancellationToken), cancellationToken);

        public ValueTask SaveLastRemovalAsync(long number, bool onlyIfNew, CancellationToken cancellationToken = default) => link.ForWrite()
            .CallAsync(
                process, () => ((IRefoldWriter)writer).SaveLastRemovalAsync(number, onlyIfNew, cancellationToken), cancellationToken);

        public Refold NewRefold() => ((IRefoldWriter)writer).NewRefold();

        public ValueTask FlushAsync(CancellationToken cancellationToken = default) =>
            link.CallAsync(process, () => writer.FlushAsync(cancellationToken), cancellationToken);
    }
}
