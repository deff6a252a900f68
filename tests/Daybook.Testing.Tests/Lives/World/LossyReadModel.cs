using System.Collections.Immutable;
using System.Text.Json;
using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>One projection in a <see cref="LossySink"/>. Its documents are immutable, so they are stored as they are.</summary>
internal sealed class LossyReadModel<TDocument>(LossySink sink, IDocumentProjection<TDocument> projection)
    : IAtomicWriter, IRefoldWriter, IReadModel<TDocument>
    where TDocument : class
{
    private static readonly DocumentForm<TDocument> s_form = new(JsonSerializerOptions.Default);

    private Task _replacing = Task.CompletedTask;

    public ProjectionId Projection { get; } = ProjectionId.Of(projection.GetType());

    private string Position => sink.Now.Positions.GetValueOrDefault(Projection, "");

    private ImmutableSortedDictionary<string, object> Documents =>
        sink.Now.Documents.GetValueOrDefault(Projection) ?? ImmutableSortedDictionary.Create<string, object>(StringComparer.Ordinal);

    private ReadModelProgress Progress => new(
        sink.Now.Checkpoints.Where(each => each.Key.Id == Projection).ToDictionary(each => each.Key.Partition, each => each.Value.Next),
        Position)
    {
        LastRemoval = sink.Now.Removals.GetValueOrDefault(Projection),
    };

    public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
        new(sink.Claim(Projection, partition, epoch, first: default));

    public async ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default)
    {
        await _replacing;
        var (claimed, next) = sink.Now.Checkpoints.GetValueOrDefault((Projection, batch.Partition));
        if (new CheckpointRules(Projection).CheckBatch(batch, claimed, next))
            sink.Commit(Fold(batch, next).At(Projection, batch.Partition, batch.Epoch, batch.Next));
    }

    public ValueTask<string?> ChooseOrderAsync(PartitionId partition, Epoch epoch, string? start, CancellationToken cancellationToken)
    {
        if (Position.Length == 0 && !sink.Now.Checkpoints.Keys.Any(key => key.Id == Projection))
        {
            sink.Commit(start is not null
                ? sink.Now with { Positions = sink.Now.Positions.SetItem(Projection, start) }
                : sink.Now.At(Projection, partition, epoch, default));
        }
        return new(sink.Now.Positions.GetValueOrDefault(Projection));
    }

    public ValueTask<string?> ReadCurrentPositionAsync(CancellationToken cancellationToken) =>
        new(sink.Now.Checkpoints.ContainsKey((Projection, new PartitionId(1))) ? Position : null);

    public ValueTask<string> ReadPositionAsync(CancellationToken cancellationToken = default) => new(Position);

    public async ValueTask ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken = default)
    {
        await _replacing;
        batch.Check(Projection, sink.Now.Checkpoints.GetValueOrDefault((Projection, batch.Whole.Partition)).Epoch, Position);
        var changed = Fold(batch.Whole, default) with { Positions = sink.Now.Positions.SetItem(Projection, batch.Position) };
        sink.Commit(batch.Checkpoints.Aggregate(changed, (contents, to) => contents.At(Projection, to.Partition, to.Epoch, to.Next)));
    }

    public ValueTask<ReadModelProgress> ReadProgressAsync(CancellationToken cancellationToken = default) => new(Progress);

    public ValueTask SaveLastRemovalAsync(long number, bool onlyIfNew, CancellationToken cancellationToken = default)
    {
        if (Progress is var progress && number > progress.LastRemoval && (!onlyIfNew || progress.Checkpoints.Count == 0))
            sink.Commit(sink.Now with { Removals = sink.Now.Removals.SetItem(Projection, number) });
        return ValueTask.CompletedTask;
    }

    public Refold NewRefold() => new DocumentRefold<TDocument>(Projection, projection, s_form, ReplaceAsync);

    public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default) =>
        ValueTask.CompletedTask;

    public ValueTask FlushAsync(CancellationToken cancellationToken = default) => ValueTask.CompletedTask;

    public ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        new((TDocument?)Documents.GetValueOrDefault(key));

    public IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
        (descending ? Documents.Reverse() : Documents)
            .Where(each => from is null || string.CompareOrdinal(each.Key, from) * (descending ? -1 : 1) >= 0)
            .Take(limit).Select(each => KeyValuePair.Create(each.Key, (TDocument)each.Value)).ToAsyncEnumerable();

    /// <summary>Its own batches wait. The check at the end is for those of another process.</summary>
    private async ValueTask ReplaceAsync(
        Func<ReadModelProgress, ValueTask<DocumentRange<TDocument>>> finish, CancellationToken cancellationToken)
    {
        var replacing = new TaskCompletionSource();
        _replacing = replacing.Task;
        try
        {
            var progress = Progress;
            var range = await finish(progress);
            cancellationToken.ThrowIfCancellationRequested();
            if (!progress.HasSameEvents(Progress))
                throw new DaybookException(ErrorCode.Unavailable, "Another process has applied a batch.");
            var documents = Documents.RemoveRange(Documents.Keys.Where(range.Contains))
                .SetItems(range.Documents.Select(each => KeyValuePair.Create(each.Key, (object)each.Value)));
            sink.Commit(sink.Now with { Documents = sink.Now.Documents.SetItem(Projection, documents) });
        }
        finally
        {
            replacing.SetResult();
        }
    }

    /// <summary>Uses the fold of the real sinks, which separates the documents of tenants.</summary>
    private LossySink.Contents Fold(ProjectionBatch batch, JournalOffset checkpoint)
    {
        sink.Applying?.Invoke(Projection.Name);
        var (documents, fold) = (Documents, new DocumentFold<TDocument>(Projection, projection, s_form));
        foreach (var slot in fold.Plan(batch, checkpoint))
            slot.Load((TDocument?)documents.GetValueOrDefault(slot.Key));
        fold.Apply();
        foreach (var slot in fold.Slots)
            documents = slot.Document is { } document ? documents.SetItem(slot.Key, document) : documents.Remove(slot.Key);
#pragma warning disable DAYBOOK900 // a sink needs it to follow the deletion of a tenant
        documents = fold.DeletedPrefixes.Aggregate(documents, LossySink.Without);
#pragma warning restore DAYBOOK900
        return sink.Now with { Documents = sink.Now.Documents.SetItem(Projection, documents) };
    }
}
