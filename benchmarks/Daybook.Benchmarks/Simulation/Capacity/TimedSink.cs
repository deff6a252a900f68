using Daybook.Projections;
using Daybook.Reactions;

#pragma warning disable DAYBOOK900 // writes are gathered as on PostgreSQL

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>The shared read models as one silo sees them. Each call takes as long as a ledger write, whatever its size and however many
/// are in flight, so the database is never the limit.</summary>
internal sealed class TimedSink(SharedDocuments documents, SiloProcess process, ReadModelLags lags)
    : IProjectionSink, ICheckpointSink, IRollbackAwareSink
{
    /// <summary>What the driver costs for one transaction.</summary>
    private static readonly TimeSpan s_transactionCpu = TimeSpan.FromMicroseconds(100);

    /// <summary>The same for a batch that shares its transaction with those of other partitions.</summary>
    private static readonly TimeSpan s_sharedCpu = TimeSpan.FromMicroseconds(10);

    public bool CanRollBack => false;

    public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new TimedWriter(
            documents.Sorted.Writer(projection), documents.HashedOf(projection), e => !projection.KeysOf(e).Any(),
            documents, process, lags);

    public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => documents.HashedOf(projection) ?? documents.Sorted.ReadModel(projection);

    public ICheckpoints Checkpoints(string name) => documents.Sorted.Checkpoints(name);

    /// <summary>If it has hashed documents, those get the events, and the writer keeps only the claims and checkpoints.</summary>
    private sealed class TimedWriter(
        IProjectionWriter writer, IHashedDocuments? hashed, Func<ProjectedEvent, bool> ignores, SharedDocuments documents,
        SiloProcess process, ReadModelLags lags)
        : IAtomicWriter, IGroupedWriter, IBulkClaims
    {
        public ProjectionId Projection => writer.Projection;

        public bool Ignores(ProjectedEvent projected) => ignores(projected);

        public async ValueTask<string?> ChooseOrderAsync(
            PartitionId partition, Epoch epoch, string? start, CancellationToken cancellationToken)
        {
            await RoundTripAsync(s_transactionCpu);
            return await ((IAtomicWriter)writer).ChooseOrderAsync(partition, epoch, start, cancellationToken);
        }

        public async ValueTask<string?> ReadCurrentPositionAsync(CancellationToken cancellationToken)
        {
            await RoundTripAsync(s_transactionCpu);
            return await ((IAtomicWriter)writer).ReadCurrentPositionAsync(cancellationToken);
        }

        public async ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken = default)
        {
            await RoundTripAsync(s_transactionCpu);
            return await ((IAtomicWriter)writer).ReadPositionAsync(cancellationToken);
        }

        public async ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default)
        {
            await RoundTripAsync(s_transactionCpu);
            return await writer.StartAsync(partition, epoch, cancellationToken);
        }

        public async ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default)
        {
            await RoundTripAsync(s_transactionCpu);
            await writer.CaughtUpAsync(partition, epoch, cancellationToken);
        }

        public async ValueTask<(JournalOffset[] Offsets, int[] Skipped)> StartAllAsync(
            int partitions, Epoch epoch, CancellationToken cancellationToken)
        {
            await RoundTripAsync(s_transactionCpu);
            var offsets = new JournalOffset[partitions];
            for (var number = 0; number < partitions; number++)
                offsets[number] = await writer.StartAsync(new PartitionId(number), epoch, cancellationToken);
            return (offsets, new int[partitions]); // the application skips no event
        }

        public async ValueTask CaughtUpAsync(PartitionId[] partitions, Epoch epoch, CancellationToken cancellationToken)
        {
            await RoundTripAsync(s_transactionCpu);
            foreach (var partition in partitions)
                await writer.CaughtUpAsync(partition, epoch, cancellationToken);
        }

        public async ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken = default)
        {
            await WriteAsync(batch.Whole, batch.Gathered, s_transactionCpu);
            await ((IAtomicWriter)writer).ApplyAsync(batch with { Whole = ForWriter(batch.Whole) }, cancellationToken);
            hashed?.ApplyMerged(batch.Whole);
        }

        public async ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default)
        {
            await WriteAsync(batch, gathered: null, s_transactionCpu);
            await writer.ApplyAsync(ForWriter(batch), cancellationToken);
            hashed?.Apply(batch);
        }

        public async ValueTask ApplyAsync(ProjectionBatch batch, Task gathered, CancellationToken cancellationToken)
        {
            await WriteAsync(batch, gathered, s_sharedCpu);
            await writer.ApplyAsync(ForWriter(batch), cancellationToken);
            hashed?.Apply(batch);
        }

        public ValueTask FlushAsync(CancellationToken cancellationToken = default) => writer.FlushAsync(cancellationToken);

        private ProjectionBatch ForWriter(ProjectionBatch batch) => hashed is null ? batch : batch with { Events = [] };

        private async Task WriteAsync(ProjectionBatch batch, Task? gathered, TimeSpan cpu)
        {
            await (gathered ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            do
                await RoundTripAsync(cpu);
            while (hashed is not null && documents.IsPaused);
            lags.NoteWritten(Projection.Name, batch.Events);
        }

        private Task RoundTripAsync(TimeSpan cpu)
        {
            var returned = new TaskCompletionSource();
            process.Spend(cpu);
            process.After(process.About(TimedLedgers.WriteTime), returned.SetResult);
            return returned.Task;
        }
    }
}
