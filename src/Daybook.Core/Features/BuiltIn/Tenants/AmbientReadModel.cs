using System.Text.Json;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Projections.Queries;

namespace Daybook.Core.Features;

/// <summary>The read model that an opened book hands out. Each call works in the scope of its caller.</summary>
internal sealed class AmbientReadModel<TDocument>(IReadModel<TDocument> all, AmbientTenant ambient, CursorKey cursors)
    : IQueryableReadModel<TDocument>
    where TDocument : class
{
    public IReadModel<TDocument> OfSink => ambient.DataScope.IsNone ? All.OfSink : this;

    public JsonSerializerOptions Json => Queried.Json;

    public bool SupportsChoices => Queried.SupportsChoices;

    public bool SupportsTerms => Queried.SupportsTerms;

    public CursorKey Cursors => cursors;

    /// <summary>The same read model as a container would supply it.</summary>
    public IReadModel<TDocument>? Injected { get; init; }

    /// <summary>Called for each read, so that a watch learns what its query depends on.</summary>
    public Action? NoteRead { get; init; }

    /// <summary>The read model in the caller's scope.</summary>
    public IReadModel<TDocument> Current => TenantReadModel<TDocument>.Of(All, ambient.DataScope, acceptsStoredKeys: true);

    private IReadModel<TDocument> All
    {
        get
        {
            NoteRead?.Invoke();
            return all;
        }
    }

    private IQueryableReadModel<TDocument> Queried => Current as IQueryableReadModel<TDocument> ?? new ScannedReadModel<TDocument>(Current);

    public IReadModel<TDocument> AllowStale() =>
        new AmbientReadModel<TDocument>(all.AllowStale(), ambient, cursors) { Injected = Injected?.AllowStale(), NoteRead = NoteRead };

    public ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        Current.GetAsync(key, cancellationToken);

    public ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(
        IReadOnlyCollection<string> keys, CancellationToken cancellationToken = default) => Current.GetManyAsync(keys, cancellationToken);

    public IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default)
    {
        cursors.Offer();
        return Current.QueryAsync(from, descending, limit, cancellationToken);
    }

    public ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync(
        QueryPlan plan, QueryPosition? after, int limit, CancellationToken cancellationToken = default) =>
        Queried.FindAsync(plan, after, limit, cancellationToken);

    public ValueTask<long> CountAsync(QueryPlan plan, CancellationToken cancellationToken = default) =>
        Queried.CountAsync(plan, cancellationToken);

    public ValueTask<IReadOnlyList<(TDocument? First, IReadOnlyList<decimal?> Totals)>?> GroupAsync(QueryPlan plan,
        IReadOnlyList<QueryTerm> keys, IReadOnlyList<QueryTotal> totals, int limit, CancellationToken cancellationToken = default) =>
        Queried.GroupAsync(plan, keys, totals, limit, cancellationToken);
}
