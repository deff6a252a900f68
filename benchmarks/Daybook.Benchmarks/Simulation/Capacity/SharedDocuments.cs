using Daybook.Projections;
using Daybook.Projections.Memory;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>The documents of a read model, as its writer sees them.</summary>
internal interface IHashedDocuments
{
    /// <summary>Applies the events of one partition that it does not have yet.</summary>
    void Apply(ProjectionBatch batch);

    /// <summary>Applies a batch of all partitions, whose position the caller has checked.</summary>
    void ApplyMerged(ProjectionBatch batch);
}

/// <summary>
/// The database of a <see cref="SiloCluster"/>. It runs in the silo that calls it, but its work is not a silo's. So the read models of the
/// <see cref="Club"/> are in hash tables, which cost next to nothing beside the engine's fold.
/// </summary>
internal sealed class SharedDocuments
{
    private readonly Dictionary<ProjectionId, IHashedDocuments> _hashed = [];

    /// <summary>Has all claims and checkpoints, and the engine's own tables, which are read by ranges of keys.</summary>
    public MemoryProjections Sorted { get; } = new() { IsShared = true };

    /// <summary>Whether writes to the application's read models are held back.</summary>
    public bool IsPaused { get; set; }

    /// <returns>Null for a table of the engine.</returns>
    public HashedDocuments<TDocument>? HashedOf<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class
    {
        var id = ProjectionId.Of(projection.GetType());
        if (!Club.ReadModels.Contains(id.Name))
            return null;
        if (!_hashed.TryGetValue(id, out var documents))
            _hashed[id] = documents = new HashedDocuments<TDocument>(id, projection);
        return (HashedDocuments<TDocument>)documents;
    }
}

/// <summary>A read model that is only read by key. Its documents must be immutable.</summary>
internal sealed class HashedDocuments<TDocument>(ProjectionId id, IDocumentProjection<TDocument> projection)
    : IHashedDocuments, IReadModel<TDocument>
    where TDocument : class
{
    private readonly DocumentFold<TDocument> _fold = new(id, projection, new(DocumentJson.Own(DocumentJson.Default)));
    private readonly Dictionary<string, TDocument?> _documents = [];
    private readonly Dictionary<PartitionId, JournalOffset> _applied = [];

    public ProjectionId Projection => id;

    public void Apply(ProjectionBatch batch)
    {
        var applied = _applied.GetValueOrDefault(batch.Partition);
        Fold(batch, applied);
        _applied[batch.Partition] = batch.Next > applied ? batch.Next : applied;
    }

    public void ApplyMerged(ProjectionBatch batch) => Fold(batch, default);

    public ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        new(_documents.GetValueOrDefault(key));

    public IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("The application reads its documents by key.");

    private void Fold(ProjectionBatch batch, JournalOffset applied)
    {
        foreach (var slot in _fold.Plan(batch, applied))
            slot.Load(_documents.GetValueOrDefault(slot.Key));
        _fold.Apply();
        foreach (var slot in _fold.Slots)
            _documents[slot.Key] = slot.Document;
        _fold.Clear();
    }
}
