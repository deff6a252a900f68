using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Watches the claims and commits of ordered builds in all processes. A process that takes a build over needs a higher epoch, and
/// only the process that has claimed it last may commit.</summary>
internal sealed class FenceWatch
{
    private readonly Dictionary<string, (IProjectionWriter Writer, Epoch Epoch)> _claims = [];

    public List<string> Violations { get; } = [];

    /// <summary>How many batches the sink has refused as stale.</summary>
    public int Refused { get; private set; }

    /// <summary>How often a build has changed its process.</summary>
    public int Moves { get; private set; }

    /// <summary>Call it once for each process.</summary>
    public IProjectionSink Wrap(IProjectionSink sink) => new Sink(sink, this);

    private void NoteClaim(IProjectionWriter writer, Epoch epoch)
    {
        var name = writer.Projection.Name;
        if (_claims.TryGetValue(name, out var last) && last.Writer != writer)
        {
            Moves++;
            if (epoch <= last.Epoch)
                Violations.Add($"two processes have claimed {name} with epoch {epoch}");
        }
        _claims[name] = (writer, epoch);
    }

    private void NoteCommit(IProjectionWriter writer)
    {
        if (_claims[writer.Projection.Name].Writer != writer)
            Violations.Add($"a former lead has written {writer.Projection.Name}");
    }

    private sealed class Sink(IProjectionSink sink, FenceWatch watch) : IProjectionSink, IRollbackAwareSink, ICheckpointSink
    {
        public bool CanRollBack => false;

        public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
            where TDocument : class => new WatchedWriter((IAtomicWriter)sink.Writer(projection), watch);

        public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
            where TDocument : class => sink.ReadModel(projection);

        public ICheckpoints Checkpoints(string name) => ((ICheckpointSink)sink).Checkpoints(name);
    }

    private sealed class WatchedWriter(IAtomicWriter writer, FenceWatch watch) : IAtomicWriter
    {
        public ProjectionId Projection => writer.Projection;

        public ValueTask<string?> ChooseOrderAsync(PartitionId partition, Epoch epoch, string? start,
            CancellationToken cancellationToken) =>
            writer.ChooseOrderAsync(partition, epoch, start, cancellationToken);

        public ValueTask<string?> ReadCurrentPositionAsync(CancellationToken cancellationToken) =>
            writer.ReadCurrentPositionAsync(cancellationToken);

        public ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken = default) =>
            writer.ReadPositionAsync(cancellationToken);

        public async ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default)
        {
            var checkpoint = await writer.StartAsync(partition, epoch, cancellationToken).ConfigureAwait(false);
            if (partition.Value == 0)
                watch.NoteClaim(this, epoch);
            else if (watch._claims.GetValueOrDefault(Projection.Name).Epoch < epoch)
                watch.Violations.Add($"partition {partition} of {Projection.Name} was claimed before partition 0");
            return checkpoint;
        }

        public async ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken = default)
        {
            try
            {
                await writer.ApplyAsync(batch, cancellationToken).ConfigureAwait(false);
                watch.NoteCommit(this);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.StaleEpoch)
            {
                watch.Refused++;
                throw;
            }
        }

        public ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default) =>
            throw new InvalidOperationException("An ordered build has written a batch of one partition.");

        public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
            writer.CaughtUpAsync(partition, epoch, cancellationToken);

        public ValueTask FlushAsync(CancellationToken cancellationToken = default) => writer.FlushAsync(cancellationToken);
    }
}
