using System.Reflection;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;

namespace Daybook.Testing.Clusters;

/// <summary>Read models that answer before they have written (<see cref="ClusterBug.HastyReadModel"/>):
/// each batch is there when the next one comes.</summary>
internal sealed class HastyProjections(MemoryProjections sink) : IProjectionSink, ICheckpointSink, IRollbackAwareSink
{
    public bool CanRollBack => false;

    public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class =>
        sink.Writer(projection) is var writer && DeclaresOrder(projection.GetType()) ? writer : new HastyWriter(writer);

    public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => sink.ReadModel(projection);

    public ICheckpoints Checkpoints(string name) => sink.Checkpoints(name);

    private static bool DeclaresOrder(Type projection) => DocumentLookups.AreUsedBy(projection)
        || projection.GetCustomAttribute<ProjectionAttribute>() is { Order: ProjectionOrder.ByCommand or ProjectionOrder.ByRecord };

    private sealed class HastyWriter(IProjectionWriter writer) : IProjectionWriter
    {
        private readonly Dictionary<PartitionId, ProjectionBatch> _held = [];

        public ProjectionId Projection => writer.Projection;

        public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default)
        {
            _held.Remove(partition);
            return writer.StartAsync(partition, epoch, cancellationToken);
        }

        public async ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default)
        {
            if (_held.Remove(batch.Partition, out var before))
                await writer.ApplyAsync(before, cancellationToken).ConfigureAwait(false);
            _held[batch.Partition] = batch;
        }

        public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
            writer.CaughtUpAsync(partition, epoch, cancellationToken);

        public ValueTask FlushAsync(CancellationToken cancellationToken = default) => writer.FlushAsync(cancellationToken);
    }
}
