using System.Text.Json;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Projections.Queries;

namespace Daybook;

/// <summary>The documents of one tenant. It does not hand out the sink's read model, which has those of all tenants.</summary>
internal sealed class TenantReadModel<TDocument>(IReadModel<TDocument> all, TenantScope scope) : IQueryableReadModel<TDocument>
    where TDocument : class
{
    private readonly IQueryableReadModel<TDocument> _queried =
        all as IQueryableReadModel<TDocument> ?? new ScannedReadModel<TDocument>(all);

    public JsonSerializerOptions Json => _queried.Json;

    public ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        all.GetAsync(Stored(key), cancellationToken);

    public async ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(
        IReadOnlyCollection<string> keys, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(keys);
        var found = await all.GetManyAsync([.. keys.Select(Stored)], cancellationToken).ConfigureAwait(false);
        return found.ToDictionary(pair => Local(pair.Key), pair => pair.Value, StringComparer.Ordinal);
    }

    public IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(limit);
        var end = scope.Prefix[..^1] + (char)('/' + 1); // the first key after the tenant's, which may exist and take one of the limit
        var start = from is null && descending ? end : scope.Prefix + from;
        return all.QueryAsync(start, descending, limit == int.MaxValue ? limit : limit + 1, cancellationToken)
            .SkipWhile(pair => descending && pair.Key == end).TakeWhile(pair => pair.Key.StartsWith(scope.Prefix, StringComparison.Ordinal))
            .Take(limit).Select(pair => KeyValuePair.Create(Local(pair.Key), pair.Value));
    }

    public async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync(
        QueryPlan plan, QueryPosition? after, int limit, CancellationToken cancellationToken = default)
    {
        var start = after is null ? null : after with { Key = Stored(after.Key) };
        var rows = await _queried.FindAsync(Limited(plan), start, limit, cancellationToken).ConfigureAwait(false);
        return [.. rows.Select(row => (row.Position with { Key = Local(row.Position.Key) }, row.Document))];
    }

    public ValueTask<long> CountAsync(QueryPlan plan, CancellationToken cancellationToken = default) =>
        _queried.CountAsync(Limited(plan), cancellationToken);

    private QueryPlan Limited(QueryPlan plan) => plan with { KeyPrefix = scope.Prefix + plan.KeyPrefix };

    private string Stored(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return scope.Prefix + key;
    }

    private string Local(string key) => key[scope.Prefix.Length..];
}
