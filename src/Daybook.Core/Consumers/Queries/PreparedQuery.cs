using System.Runtime.CompilerServices;

namespace Daybook.Projections.Queries;

/// <summary>A translated query on its read model. The sink runs it, unless a part of it needs the documents themselves.</summary>
internal sealed class PreparedQuery<TDocument>
    where TDocument : class
{
    /// <summary>If the sink's conditions leave more documents than this, a scan streams them instead.</summary>
    private const int MaxCandidates = 5000;

    private const int SearchPage = 200;
    private const int SkippedAtOnce = 10_000;

    private readonly IQueryableReadModel<TDocument> _model;
    private readonly QueryPlan _stored;
    private readonly Func<object, bool>[] _tests;
    private readonly Func<object, string?>?[] _readers;

    public PreparedQuery(IQueryableReadModel<TDocument> model, string? keyPrefix, TranslatedFilter[] filters, TranslatedSort[] order)
    {
        _model = model;
        Declared = new(keyPrefix, [.. filters.SelectMany(filter => filter.Declared)], [.. order.Select(sort => sort.Sort)]);
        var bySink = filters.ToLookup(filter => filter.Stored.Count == 1 || model.SupportsChoices);
        _stored = Declared with
        {
            Filters = [.. bySink[true].Where(filter => filter.Stored.Count == 1).SelectMany(filter => filter.Stored[0])],
            Choices = [.. bySink[true].Where(filter => filter.Stored.Count != 1).Select(filter => new QueryChoice(filter.Stored))],
            Conditions = !model.SupportsTerms ? []
                : [.. from filter in filters where filter.Term is not null select new QueryCondition(filter.Term!, filter.Test)],
        };
        var unsettled = bySink[true].Where(filter => !filter.IsExact || (filter.Term is not null && !model.SupportsTerms));
        _tests = [.. unsettled.Concat(bySink[false]).Select(filter => filter.Test)];
        _readers = [.. order.Select(sort => sort.Read)];
    }

    /// <summary>The query as it was written.</summary>
    public QueryPlan Declared { get; }

    public bool RunsInSink => _tests.Length == 0 && Array.TrueForAll(_readers, read => read is null);

    /// <summary>What the sink gets.</summary>
    public QueryPlan Stored => _stored;

    public async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync(
        QueryPosition? after, int limit, CancellationToken cancellationToken)
    {
        if (RunsInSink)
            return await _model.FindAsync(_stored, after, limit, cancellationToken).ConfigureAwait(false);
        var scan = await NarrowedScanAsync(_readers.Length == 0 ? after : null, cancellationToken).ConfigureAwait(false);
        return await scan.FindAsync(after, limit, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAtAsync(
        long offset, int limit, CancellationToken cancellationToken)
    {
        if (RunsInSink && await _model.FindAtAsync(_stored, offset, limit, cancellationToken).ConfigureAwait(false) is { } found)
            return found;
        QueryPosition? after = null;
        for (; offset >= SkippedAtOnce; offset -= SkippedAtOnce) // matches are skipped by reading them, in steps that bound the memory
        {
            if (await FindAsync(after, SkippedAtOnce, cancellationToken).ConfigureAwait(false) is not { Count: SkippedAtOnce } skipped)
                return [];
            after = skipped[^1].Position;
        }
        return [.. (await FindAsync(after, (int)offset + limit, cancellationToken).ConfigureAwait(false)).Skip((int)offset)];
    }

    public async ValueTask<long> CountAsync(CancellationToken cancellationToken)
    {
        if (_tests.Length == 0)
            return await _model.CountAsync(_stored with { Order = [] }, cancellationToken).ConfigureAwait(false);
        var scan = await NarrowedScanAsync(null, cancellationToken).ConfigureAwait(false);
        return await scan.CountAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns null unless the sink can group the documents. The query has no sort keys.</summary>
    public ValueTask<IReadOnlyList<(TDocument? First, IReadOnlyList<decimal?> Totals)>?> GroupAsync(
        QueryTerm[] keys, QueryTotal[] totals, int limit, CancellationToken cancellationToken) =>
        _tests.Length == 0 ? _model.GroupAsync(_stored, keys, totals, limit, cancellationToken) : default;

    /// <summary>The matching documents in key order, from one read.</summary>
    public async ValueTask<IAsyncEnumerable<TDocument>> DocumentsAsync(CancellationToken cancellationToken) =>
        (await NarrowedScanAsync(null, cancellationToken).ConfigureAwait(false)).DocumentsAsync(cancellationToken);

    /// <summary>Returns null unless the document exists and matches, so that a forged cursor learns nothing about others.</summary>
    public async ValueTask<QueryPosition?> PositionOfAsync(string key, CancellationToken cancellationToken) =>
        key.StartsWith(Declared.KeyPrefix ?? "", StringComparison.Ordinal)
        && await _model.GetAsync(key, cancellationToken).ConfigureAwait(false) is { } document ? Scan(null).Match(key, document) : null;

    /// <summary>The positions of the matching documents in key order. The sink may skip those outside a range of a sort key.</summary>
    public async IAsyncEnumerable<QueryPosition> SearchAsync(
        int sort, QueryFilter[] range, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var plan = _stored with { Filters = _readers[sort] is null ? [.. _stored.Filters, .. range] : _stored.Filters, Order = [] };
        var (scan, after) = (Scan(null), (QueryPosition?)null);
        do
        {
            var rows = await _model.FindAsync(plan, after, SearchPage, cancellationToken).ConfigureAwait(false);
            foreach (var position in rows.Select(row => scan.Match(row.Position.Key, row.Document)).OfType<QueryPosition>())
                yield return position;
            after = rows.Count == SearchPage ? rows[^1].Position : null;
        }
        while (after is not null);
    }

    /// <summary>Lets the sink's conditions and indexes narrow the scan. Either way, the result comes from one read.</summary>
    private async ValueTask<QueryScan<TDocument>> NarrowedScanAsync(QueryPosition? afterKey, CancellationToken cancellationToken)
    {
        if (_stored.Filters.Count + _stored.Choices.Count + _stored.Conditions.Count == 0)
            return Scan(null);
        var rows = await _model.FindAsync(_stored with { Order = [] }, afterKey, MaxCandidates + 1, cancellationToken)
            .ConfigureAwait(false);
        return Scan(rows.Count > MaxCandidates ? null : rows.Select(row => KeyValuePair.Create(row.Position.Key, row.Document)));
    }

    private QueryScan<TDocument> Scan(IEnumerable<KeyValuePair<string, TDocument>>? candidates) =>
        new(_model, _model.Json, _stored) { Tests = _tests, Readers = _readers, Candidates = candidates };
}
