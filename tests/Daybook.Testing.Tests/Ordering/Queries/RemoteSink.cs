using Daybook.Projections;
using Daybook.Testing.Clusters;
using Daybook.Testing.Tests.Lives;

#pragma warning disable DAYBOOK900 // writes are gathered as on PostgreSQL

namespace Daybook.Testing.Tests.Ordering;

/// <summary>A database of read models that can lose commits, as one process sees it. Calls take time, and fail with the link.</summary>
internal sealed class RemoteSink(LossySink database, SimulatedProcess process, SimulatedLink link, ClusterBug bug)
    : IProjectionSink, IRollbackAwareSink
{
    /// <summary>A write takes long enough for a query to overtake it.</summary>
    private const int MostWriteMilliseconds = 100, MostReadMilliseconds = 4;

    private readonly Random _random = process.NewRandom();

    public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class =>
        new RemoteWriter(this, (IAtomicWriter)database.Writer(projection), projected => !projection.KeysOf(projected).Any());

    public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new CheckingReadModel<TDocument>(this, database, projection, bug);

    public ValueTask<IReadOnlyList<JournalOffset>?> ReadCheckpointsAsync(
        IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken = default) =>
        CallAsync(() => database.ReadCheckpointsAsync(keys, cancellationToken), cancellationToken);

    /// <summary>Runs one short statement.</summary>
    public async ValueTask<T> CallAsync<T>(Func<ValueTask<T>> statement, CancellationToken cancellationToken)
    {
        await TakeAsync(MostReadMilliseconds);
        return await link.CallAsync(process, statement, cancellationToken);
    }

    private async ValueTask WriteAsync(Task? gathered, Func<ValueTask> write)
    {
        await (gathered ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await TakeAsync(MostWriteMilliseconds);
        await link.CallAsync(process, write, CancellationToken.None);
        await TakeAsync(MostReadMilliseconds);
    }

    private Task TakeAsync(int mostMilliseconds) =>
        process.DelayAsync(TimeSpan.FromMilliseconds(_random.Next(1, mostMilliseconds)), process.Time);

    private sealed class RemoteWriter(RemoteSink sink, IAtomicWriter writer, Func<ProjectedEvent, bool> ignores)
        : IAtomicWriter, IGroupedWriter
    {
        public ProjectionId Projection => writer.Projection;

        public bool Ignores(ProjectedEvent projected) => ignores(projected);

        public ValueTask<string?> ChooseOrderAsync(PartitionId partition, Epoch epoch, string? start, CancellationToken token) =>
            sink.CallAsync(() => writer.ChooseOrderAsync(partition, epoch, start, token), token);

        public ValueTask<string?> ReadCurrentPositionAsync(CancellationToken token) =>
            sink.CallAsync(() => writer.ReadCurrentPositionAsync(token), token);

        public ValueTask<string> ReadPositionAsync(CancellationToken token) => sink.CallAsync(() => writer.ReadPositionAsync(token), token);

        public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken token) =>
            sink.CallAsync(() => writer.StartAsync(partition, epoch, token), token);

        public ValueTask ApplyAsync(AtomicBatch batch, CancellationToken token) =>
            sink.WriteAsync(batch.Gathered, () => writer.ApplyAsync(batch, token));

        public ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken token) => ApplyAsync(batch, Task.CompletedTask, token);

        public ValueTask ApplyAsync(ProjectionBatch batch, Task gathered, CancellationToken token) =>
            sink.WriteAsync(gathered, () => writer.ApplyAsync(batch, token));

        public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken token) =>
            writer.CaughtUpAsync(partition, epoch, token);

        public ValueTask FlushAsync(CancellationToken token) => writer.FlushAsync(token);
    }
}
