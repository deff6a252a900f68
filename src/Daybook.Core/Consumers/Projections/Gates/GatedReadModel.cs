using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Projections.Queries;

namespace Daybook.Projections;

/// <summary>A sink's read model behind its <see cref="ReadModelGate"/>.</summary>
internal sealed class GatedReadModel<TDocument>(IReadModel<TDocument> model, ReadModelGate gate, bool isStale)
    : IQueryableReadModel<TDocument>
    where TDocument : class
{
    private readonly IQueryableReadModel<TDocument> _queried =
        model as IQueryableReadModel<TDocument> ?? new ScannedReadModel<TDocument>(model);

    public IReadModel<TDocument> OfSink => model.OfSink;

    public JsonSerializerOptions Json => _queried.Json;

    public bool SupportsChoices => _queried.SupportsChoices;

    public bool SupportsTerms => _queried.SupportsTerms;

    /// <summary>Puts a read model behind a gate.</summary>
    public static IReadModel<TDocument> Of(IReadModel<TDocument> model, ReadModelGate gate)
    {
        if (model is not IGatedReadModel gated)
            return new GatedReadModel<TDocument>(model, gate, isStale: false);
        gated.Gate = gate.Current;
        return model;
    }

    public IReadModel<TDocument> AllowStale() => new GatedReadModel<TDocument>(model, gate, isStale: true);

    public async ValueTask<TDocument?> GetAsync(string key, CancellationToken cancellationToken = default)
    {
        await PassAsync(cancellationToken).ConfigureAwait(false);
        return await model.GetAsync(key, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(
        IReadOnlyCollection<string> keys, CancellationToken cancellationToken = default)
    {
        await PassAsync(cancellationToken).ConfigureAwait(false);
        return await model.GetManyAsync(keys, cancellationToken).ConfigureAwait(false);
    }

    public async IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await PassAsync(cancellationToken).ConfigureAwait(false);
        await foreach (var document in model.QueryAsync(from, descending, limit, cancellationToken).ConfigureAwait(false))
            yield return document;
    }

    public async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync(
        QueryPlan plan, QueryPosition? after, int limit, CancellationToken cancellationToken = default)
    {
        await PassAsync(cancellationToken).ConfigureAwait(false);
        return await _queried.FindAsync(plan, after, limit, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>?> FindAtAsync(
        QueryPlan plan, long offset, int limit, CancellationToken cancellationToken = default)
    {
        await PassAsync(cancellationToken).ConfigureAwait(false);
        return await _queried.FindAtAsync(plan, offset, limit, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<long> CountAsync(QueryPlan plan, CancellationToken cancellationToken = default)
    {
        await PassAsync(cancellationToken).ConfigureAwait(false);
        return await _queried.CountAsync(plan, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<IReadOnlyList<(TDocument? First, IReadOnlyList<decimal?> Totals)>?> GroupAsync(QueryPlan plan,
        IReadOnlyList<QueryTerm> keys, IReadOnlyList<QueryTotal> totals, int limit, CancellationToken cancellationToken = default)
    {
        await PassAsync(cancellationToken).ConfigureAwait(false);
        return await _queried.GroupAsync(plan, keys, totals, limit, cancellationToken).ConfigureAwait(false);
    }

    private ValueTask PassAsync(CancellationToken token) =>
        isStale ? gate.PassAsync(isStale, token) : gate.Current.ConfirmAsync(withView: false, token);
}
