using Daybook.Projections;
using Daybook.Projections.Memory;

namespace Daybook.Core.Tests.Projections.States;

/// <summary>Lets a test act before each write of an ordered build. Writes wait until the test has said how.</summary>
internal sealed class SteppedSink(MemoryProjections memory) : IProjectionSink
{
    private readonly TaskCompletionSource _isSet = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Func<Task> BeforeWrite
    {
        get;
        set
        {
            field = value;
            _isSet.TrySetResult();
        }
    } = static () => Task.CompletedTask;

    public int Writes { get; private set; }

    public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new SteppedWriter(this, (IAtomicWriter)memory.Writer(projection));

    public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => memory.ReadModel(projection);

    private sealed class SteppedWriter(SteppedSink sink, IAtomicWriter inner) : IAtomicWriter
    {
        public ProjectionId Projection => inner.Projection;

        public async ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken)
        {
            await sink._isSet.Task.WaitAsync(cancellationToken);
            sink.Writes++;
            await sink.BeforeWrite();
            await inner.ApplyAsync(batch, cancellationToken);
        }

        public ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken) =>
            inner.ApplyAsync(batch, cancellationToken);

        public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken) =>
            inner.StartAsync(partition, epoch, cancellationToken);

        public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken) =>
            inner.CaughtUpAsync(partition, epoch, cancellationToken);

        public ValueTask FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

        public ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken) => inner.ReadPositionAsync(cancellationToken);

        public ValueTask<string?> ChooseOrderAsync(
            PartitionId partition, Epoch epoch, string? start, CancellationToken cancellationToken) =>
            inner.ChooseOrderAsync(partition, epoch, start, cancellationToken);
    }
}
