using System.Collections.Concurrent;
using Daybook.Projections;

namespace Daybook.Postgres.Schema;

/// <summary>What the supervisor of the builds has found missing, for readers and health checks. Safe for many threads.</summary>
internal sealed class SchemaLosses
{
    private readonly ConcurrentDictionary<ProjectionId, bool> _stored = new();
    private volatile Dictionary<ProjectionId, string> _missing = [];
    private long _layout;

    /// <inheritdoc cref="IVersionedSink.Layout"/>
    internal long Layout => Interlocked.Read(ref _layout);

    /// <inheritdoc cref="IVersionedSink.Missing"/>
    internal IReadOnlyDictionary<ProjectionId, string> Missing => _missing;

    internal void Report(Dictionary<ProjectionId, string> missing)
    {
        if (missing.Count > 0)
            NoteChange();
        _missing = missing;
    }

    /// <summary>Whether this process has ever seen the version in the schema.</summary>
    internal bool WasStored(ProjectionId projection) => _stored.ContainsKey(projection);

    internal void NoteStored(ProjectionId projection) => _stored[projection] = true;

    internal void NoteChange() => Interlocked.Increment(ref _layout);
}
