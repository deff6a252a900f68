using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Projections.Queries;

namespace Daybook.Projections.Memory;

/// <summary>Applies events to one projection's read model, which it keeps in memory and lets you query.</summary>
/// <remarks>It is the reference implementation for other read model stores.</remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed partial class MemoryProjectionWriter<TDocument> : IAtomicWriter, IRefoldWriter, IQueryableReadModel<TDocument>
    where TDocument : class
{
    private readonly Lock _lock = new();
    private readonly DocumentFold<TDocument> _fold;
    private readonly DocumentForm<TDocument> _form;
    private readonly Dictionary<PartitionId, (Epoch Epoch, JournalOffset Next)> _checkpoints = [];
    private readonly List<(PartitionId Partition, StreamId Stream, StreamVersion Version)> _skipped = [];
    private readonly IDocumentProjection<TDocument> _projection;
    private ImmutableSortedDictionary<string, TDocument> _documents =
        ImmutableSortedDictionary.Create<string, TDocument>(CodePointOrder.Instance);
    private string? _position;
    private long _lastRemoval;
    private KeyOrigins _origins = KeyOrigins.None;
    private Task _replacing = Task.CompletedTask;

    /// <summary>Creates a writer that keeps the given projection's read model in memory, starting with no documents.</summary>
    /// <exception cref="DaybookException">The class has no valid <see cref="ProjectionAttribute"/>,
    /// or JSON loses a member of its documents.</exception>
    /// <param name="projection">The projection.</param>
    /// <param name="json">How documents are written as JSON; null for the defaults of System.Text.Json.</param>
    public MemoryProjectionWriter(IDocumentProjection<TDocument> projection, JsonSerializerOptions? json = null)
    {
        ArgumentNullException.ThrowIfNull(projection);
        _projection = projection;
        _form = new(DocumentJson.Own(json ?? DocumentJson.Default));
        _ = QueryIndex.Of(projection, _form.Json); // rejects what the other sinks cannot index
        Projection = ProjectionId.Of(projection.GetType());
        _fold = new DocumentFold<TDocument>(Projection, projection, _form);
        ((IOriginFold)_fold).Origins = () => _origins;
    }

    /// <inheritdoc/>
    public ProjectionId Projection { get; }

    JsonSerializerOptions IQueryableReadModel<TDocument>.Json => _form.Json;

    bool IAtomicWriter.IsShared => IsShared;

    /// <inheritdoc cref="IAtomicWriter.IsShared"/>
    internal bool IsShared { get; init; }

    private CheckpointRules Rules => new(Projection);

    /// <inheritdoc/>
    public ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            var (claimed, next) = _checkpoints.GetValueOrDefault(partition);
            Rules.CheckClaim(partition, epoch, claimed);
            _checkpoints[partition] = (epoch, next);
            return ValueTask.FromResult(next);
        }
    }

    /// <inheritdoc/>
    public ValueTask<int> SkippedAsync(PartitionId partition, CancellationToken cancellationToken = default)
    {
        lock (_lock)
            return ValueTask.FromResult(_skipped.Count(skipped => skipped.Partition == partition));
    }

    /// <inheritdoc/>
    public ValueTask ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            if (!_replacing.IsCompleted)
                return AfterAsync(_replacing, batch, cancellationToken);
            var (claimed, next) = _checkpoints.GetValueOrDefault(batch.Partition);
            if (Rules.CheckBatch(batch, claimed, next))
            {
                Fold(batch, next);
                _checkpoints[batch.Partition] = (batch.Epoch, batch.Next);
                NoteSkipped(batch);
            }
        }
        return ValueTask.CompletedTask;
    }

    ValueTask<string?> IAtomicWriter.ChooseOrderAsync(PartitionId partition, Epoch epoch, string? start,
        CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _position ??= _checkpoints.Count == 0 ? start : null;
            if (_position is null)
                _checkpoints.TryAdd(partition, (epoch, default));
            return ValueTask.FromResult(_position);
        }
    }

    ValueTask<string?> IAtomicWriter.ReadCurrentPositionAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
            return ValueTask.FromResult(_checkpoints.Keys.Any(partition => partition.Value > 0) ? _position ?? "" : null);
    }

    ValueTask<string> IAtomicWriter.ReadPositionAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
            return ValueTask.FromResult(_position ?? "");
    }

    ValueTask IAtomicWriter.ApplyAsync(AtomicBatch batch, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(batch);
        cancellationToken.ThrowIfCancellationRequested();
        var whole = batch.Whole;
        lock (_lock)
        {
            if (!_replacing.IsCompleted)
                return AfterAsync(_replacing, batch, cancellationToken);
            batch.Check(Projection, _checkpoints.GetValueOrDefault(whole.Partition).Epoch, _position ?? "");
            Fold(whole, default);
            foreach (var moved in batch.Checkpoints)
                _checkpoints[moved.Partition] = (moved.Epoch, moved.Next);
            NoteSkipped(whole);
            _position = batch.Position;
        }
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default)
    {
        lock (_lock)
            Rules.CheckOwner(partition, epoch, _checkpoints.GetValueOrDefault(partition).Epoch);
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask FlushAsync(CancellationToken cancellationToken = default) => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return ValueTask.FromResult(Volatile.Read(ref _documents).GetValueOrDefault(key) is { } document ? _form.Restore(document) : null);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await ValueTask.CompletedTask.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        var documents = Volatile.Read(ref _documents);
        var ordered = descending ? documents.Reverse() : documents;
        var sign = descending ? -1 : 1;
        foreach (var pair in ordered.Where(p => from is null || CodePointOrder.Instance.Compare(p.Key, from) * sign >= 0).Take(limit))
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return new(pair.Key, _form.Restore(pair.Value));
        }
    }

    private void NoteSkipped(ProjectionBatch batch)
    {
        foreach (var skipped in batch.Skipped)
            _skipped.Add((skipped.Position.Partition, skipped.Stream, skipped.Version));
    }

    private void Load(ImmutableSortedDictionary<string, TDocument>.Builder documents, IEnumerable<DocumentSlot<TDocument>> slots)
    {
        foreach (var slot in slots)
            slot.Load(documents.TryGetValue(slot.Key, out var document) ? _form.Restore(document) : null);
    }

    private static void Write(ImmutableSortedDictionary<string, TDocument>.Builder documents, IEnumerable<DocumentSlot<TDocument>> slots)
    {
        foreach (var slot in slots)
        {
            if (slot.Document is null)
                documents.Remove(slot.Key);
            else
                documents[slot.Key] = slot.Document;
        }
    }

    private void Fold(ProjectionBatch batch, JournalOffset checkpoint)
    {
        try
        {
            var changed = _documents.ToBuilder();
            Load(changed, _fold.Plan(batch, checkpoint));
            if (!_fold.HasLookups)
                _fold.Apply();
            foreach (var (slots, isWrite) in _fold.HasLookups ? _fold.Steps(static () => 0) : [new([.. _fold.Slots], IsWrite: true)])
            {
                if (isWrite)
                    Write(changed, slots);
                else
                    Load(changed, slots);
            }
            foreach (var prefix in _fold.DeletedPrefixes)
                changed.RemoveRange([.. changed.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal))]);
            AddOrigins(((IOriginFold)_fold).NewOrigins);
            Volatile.Write(ref _documents, changed.ToImmutable());
        }
        finally
        {
            _fold.Clear();
        }
    }
}
