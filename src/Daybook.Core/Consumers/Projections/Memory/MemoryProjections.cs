using System.Collections.Concurrent;
using System.Text.Json;
using Daybook.Reactions;

namespace Daybook.Projections.Memory;

/// <summary>Stores read models in memory, for tests and for read models that can be rebuilt at every start. Nothing is persisted.</summary>
public sealed class MemoryProjections : IProjectionSink, ICheckpointSink, IRollbackAwareSink
{
    private readonly ConcurrentDictionary<ProjectionId, object> _writers = new();
    private readonly ConcurrentDictionary<string, MemoryCheckpoints> _checkpoints;

    private readonly JsonSerializerOptions? _json;

    /// <summary>Creates an empty in-memory store for read models.</summary>
    /// <param name="json">How documents are written as JSON; null for the defaults of System.Text.Json.</param>
    public MemoryProjections(JsonSerializerOptions? json = null)
        : this(new(), json)
    {
    }

    private MemoryProjections(ConcurrentDictionary<string, MemoryCheckpoints> checkpoints, JsonSerializerOptions? json) =>
        (_checkpoints, _json) = (checkpoints, json);

    bool IRollbackAwareSink.CanRollBack => false;

    /// <summary>A sink without read models, where reactions go on where they have ended here.</summary>
    internal MemoryProjections WithoutReadModels() => new(_checkpoints, _json);

    /// <summary>Whether all processes of a simulated cluster use it.</summary>
    internal bool IsShared { get; init; }

    /// <inheritdoc/>
    public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => Of(projection);

    /// <inheritdoc/>
    public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => Of(projection);

    /// <inheritdoc/>
    public ICheckpoints Checkpoints(string name) => _checkpoints.GetOrAdd(name, static n => new MemoryCheckpoints(n));

    private MemoryProjectionWriter<TDocument> Of<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(projection);
        var id = ProjectionId.Of(projection.GetType());
        return (MemoryProjectionWriter<TDocument>)_writers.GetOrAdd(
            id, _ => new MemoryProjectionWriter<TDocument>(projection, _json) { IsShared = IsShared });
    }
}
