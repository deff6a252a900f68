using Daybook.Projections;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>A sink in memory that shows a test the documents after each commit.</summary>
internal sealed class WatchedSink(IProjectionSink sink, Action<object> committed) : IProjectionSink, IRollbackAwareSink
{
    public bool CanRollBack => false;

    public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new WatchedWriter((IAtomicWriter)sink.Writer(projection), async () =>
        {
            await foreach (var (_, document) in sink.ReadModel(projection).QueryAsync().ConfigureAwait(false))
                committed(document);
        });

    public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => sink.ReadModel(projection);

    private sealed class WatchedWriter(IAtomicWriter writer, Func<Task> showAsync) : IAtomicWriter
    {
        public ProjectionId Projection => writer.Projection;

        public ValueTask<string?> ChooseOrderAsync(PartitionId partition, Epoch epoch, string? start,
            CancellationToken cancellationToken) =>
            writer.ChooseOrderAsync(partition, epoch, start, cancellationToken);

        public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
            writer.StartAsync(partition, epoch, cancellationToken);

        public ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken = default) =>
            writer.ReadPositionAsync(cancellationToken);

        public ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default) =>
            ShowAfterAsync(writer.ApplyAsync(batch, cancellationToken));

        public ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken = default) =>
            ShowAfterAsync(writer.ApplyAsync(batch, cancellationToken));

        public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
            writer.CaughtUpAsync(partition, epoch, cancellationToken);

        public ValueTask FlushAsync(CancellationToken cancellationToken = default) => writer.FlushAsync(cancellationToken);

        private async ValueTask ShowAfterAsync(ValueTask commit)
        {
            await commit.ConfigureAwait(false);
            await showAsync().ConfigureAwait(false);
        }
    }
}
