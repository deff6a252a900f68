using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Projections;

/// <summary>A sink of a third party, which loses all its read models on request.</summary>
internal class LosingSink : IProjectionSink, ICheckpointSink
{
    private readonly MemoryProjections _reactions = new();
    private volatile MemoryProjections _memory = new();

    /// <summary>Runs before each flush.</summary>
    public Action? Flushing { get; set; }

    /// <summary>Runs before a document is read by its key.</summary>
    public Action? Getting { get; set; }

    /// <summary>The checkpoints that were written since the last loss.</summary>
    protected Dictionary<(ProjectionId, PartitionId), JournalOffset> Stored { get; } = [];

    public void Lose()
    {
        lock (Stored)
        {
            _memory = new();
            Stored.Clear();
        }
    }

    public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new Both<TDocument>(this, projection);

    public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new Both<TDocument>(this, projection);

    public ICheckpoints Checkpoints(string name) => _reactions.Checkpoints(name);

    private sealed class Both<TDocument>(LosingSink sink, IDocumentProjection<TDocument> projection)
        : IProjectionWriter, IReadModel<TDocument>
        where TDocument : class
    {
        public ProjectionId Projection => Writer.Projection;

        private IProjectionWriter Writer => sink._memory.Writer(projection);

        public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
            Writer.StartAsync(partition, epoch, cancellationToken);

        public ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default)
        {
            lock (sink.Stored)
            {
                var applied = Writer.ApplyAsync(batch, cancellationToken);
                sink.Stored[(Projection, batch.Partition)] = batch.Next;
                return applied;
            }
        }

        public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
            Writer.CaughtUpAsync(partition, epoch, cancellationToken);

        public ValueTask FlushAsync(CancellationToken cancellationToken = default)
        {
            sink.Flushing?.Invoke();
            return ValueTask.CompletedTask;
        }

        public ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default)
        {
            sink.Getting?.Invoke();
            return sink._memory.ReadModel(projection).GetAsync(key, cancellationToken);
        }

        public IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
            string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
            sink._memory.ReadModel(projection).QueryAsync(from, descending, limit, cancellationToken);
    }
}

/// <summary>The same, but it can read its checkpoints.</summary>
internal sealed class PolledSink : LosingSink, IRollbackAwareSink
{
    private int _mostKeys;

    /// <summary>The size of the largest query.</summary>
    public int MostKeys => Volatile.Read(ref _mostKeys);

    public ValueTask<IReadOnlyList<JournalOffset>?> ReadCheckpointsAsync(
        IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken = default)
    {
        lock (Stored)
        {
            _mostKeys = Math.Max(_mostKeys, keys.Count);
            return new([.. keys.Select(key => Stored.GetValueOrDefault((key.Projection, key.Partition)))]);
        }
    }
}
