using System.Text.Json;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Projections.Queries;

namespace Daybook.Core.Features;

/// <summary>The documents of one tenant. It does not hand out the sink's read model, which has those of all tenants.</summary>
/// <param name="all">The sink's read model.</param>
/// <param name="scope">The tenant.</param>
/// <param name="acceptsStoredKeys">Whether a call whose key starts with the tenant's own prefix works with stored keys. Services that
/// follow the current tenant accept those.</param>
internal sealed class TenantReadModel<TDocument>(IReadModel<TDocument> all, TenantScope scope, bool acceptsStoredKeys)
    : IQueryableReadModel<TDocument>, IRemoteReadModel<TDocument>
    where TDocument : class
{
    private readonly IQueryableReadModel<TDocument> _queried =
        all as IQueryableReadModel<TDocument> ?? new ScannedReadModel<TDocument>(all);

    public TenantScope Scope => scope;

    public JsonSerializerOptions Json => _queried.Json;

    public bool SupportsChoices => _queried.SupportsChoices;

    public bool SupportsTerms => _queried.SupportsTerms;

    public bool IsRemote => all is IRemoteReadModel<TDocument> { IsRemote: true };

    /// <summary>A read model as a scope sees it.</summary>
    public static IReadModel<TDocument> Of(IReadModel<TDocument> all, TenantScope scope, bool acceptsStoredKeys) =>
        scope.IsNone ? all : new TenantReadModel<TDocument>(all, scope, acceptsStoredKeys);

    public IReadModel<TDocument> AllowStale() => new TenantReadModel<TDocument>(all.AllowStale(), scope, acceptsStoredKeys);

    public ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        all.GetAsync(Stored(key), cancellationToken);

    public async ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(
        IReadOnlyCollection<string> keys, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(keys);
        var given = keys.Distinct().ToLookup(Stored);
        var found = await all.GetManyAsync([.. given.Select(names => names.Key)], cancellationToken).ConfigureAwait(false);
        return found.SelectMany(pair => given[pair.Key], (pair, key) => (key, pair.Value)).ToDictionary(StringComparer.Ordinal);
    }

    public IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
        RangeAsync(IsStored(from) ? scope.Prefix : "", from, descending, limit, cancellationToken);

    /// <summary>The prefix decides whether keys are stored ones. The start may be any document's key, such as a page's last.</summary>
    public IAsyncEnumerable<KeyValuePair<string, TDocument>> RangeAsync(
        string prefix, string? from, bool descending, int limit, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(limit);
        var hidden = PrefixFor(prefix);
        var end = scope.Prefix[..^1] + (char)('/' + 1); // the first key after the tenant's, which may exist and take one of the limit
        var start = from is null && descending ? end : hidden + from;
        var rows = (all as IRemoteReadModel<TDocument>)?.RangeAsync(Stored(prefix), start, descending, limit, cancellationToken)
            ?? all.QueryAsync(start, descending, limit == int.MaxValue ? limit : limit + 1, cancellationToken);
        return rows
            .SkipWhile(pair => descending && pair.Key == end).TakeWhile(pair => pair.Key.StartsWith(scope.Prefix, StringComparison.Ordinal))
            .Take(limit).Select(pair => KeyValuePair.Create(pair.Key[hidden.Length..], pair.Value));
    }

    public async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync(
        QueryPlan plan, QueryPosition? after, int limit, CancellationToken cancellationToken = default)
    {
        var hidden = PrefixFor(plan.KeyPrefix);
        var start = after is null ? null : after with { Key = hidden + after.Key };
        var rows = await _queried.FindAsync(Limited(plan), start, limit, cancellationToken).ConfigureAwait(false);
        return [.. rows.Select(row => (row.Position with { Key = row.Position.Key[hidden.Length..] }, row.Document))];
    }

    public async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>?> FindAtAsync(
        QueryPlan plan, long offset, int limit, CancellationToken cancellationToken = default)
    {
        var hidden = PrefixFor(plan.KeyPrefix);
        var rows = await _queried.FindAtAsync(Limited(plan), offset, limit, cancellationToken).ConfigureAwait(false);
        return rows?.Select(row => (row.Position with { Key = row.Position.Key[hidden.Length..] }, row.Document)).ToList();
    }

    public ValueTask<long> CountAsync(QueryPlan plan, CancellationToken cancellationToken = default) =>
        _queried.CountAsync(Limited(plan), cancellationToken);

    public ValueTask<IReadOnlyList<(TDocument? First, IReadOnlyList<decimal?> Totals)>?> GroupAsync(QueryPlan plan,
        IReadOnlyList<QueryTerm> keys, IReadOnlyList<QueryTotal> totals, int limit, CancellationToken cancellationToken = default) =>
        _queried.GroupAsync(Limited(plan), keys, totals, limit, cancellationToken);

    private QueryPlan Limited(QueryPlan plan) => plan with { KeyPrefix = Stored(plan.KeyPrefix ?? "") };

    private string Stored(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return PrefixFor(key) + key;
    }

    /// <summary>What is added to the keys of a call, and removed from those of its result.</summary>
    private string PrefixFor(string? key) => IsStored(key) ? "" : scope.Prefix;

    private bool IsStored(string? key) => acceptsStoredKeys && key is not null && key.StartsWith(scope.Prefix, StringComparison.Ordinal);
}
