using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections.Queries;

/// <summary>
/// Runs a document query in this process instead of in the database. It uses an index if one helps, and otherwise scans the read model.
/// </summary>
/// <remarks>Indexes only select candidate documents; each is then checked against the whole query.</remarks>
/// <param name="model">The read model.</param>
/// <param name="snapshot">Its indexes; null if it has none.</param>
/// <param name="plan">The query.</param>
/// <typeparam name="TDocument">The document type.</typeparam>
[Experimental("DAYBOOK900")]
public sealed class IndexScan<TDocument>(IQueryableReadModel<TDocument> model, IIndexSnapshot<TDocument>? snapshot, QueryPlan plan)
    where TDocument : class
{
    /// <summary>Up to this many documents are read and sorted, instead of being looked for among all in the right order.</summary>
    private const int Few = 1000;

    private readonly QueryScan<TDocument> _scan =
        new(model ?? throw new ArgumentNullException(nameof(model)), model.Json, plan ?? throw new ArgumentNullException(nameof(plan)));

    /// <inheritdoc cref="IQueryableReadModel{TDocument}.FindAsync"/>
    public ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync(
        QueryPosition? after, int limit, CancellationToken cancellationToken)
    {
        var uses = Choose(ForPage);
        if (ByTerms(uses, plan.Order.Count == 0 ? after?.Key : null) is { } narrowed)
            return narrowed.FindAsync(after, limit, cancellationToken);
        return uses is not null
            ? new(_scan.First(uses.SelectMany(use => Page(use, after, limit, cancellationToken)), after, limit))
            : _scan.FindAsync(after, limit, cancellationToken);
    }

    /// <inheritdoc cref="IQueryableReadModel{TDocument}.CountAsync"/>
    public ValueTask<long> CountAsync(CancellationToken cancellationToken)
    {
        var uses = Choose(ranked => ranked.FirstOrDefault(use => use.Narrows));
        if (ByTerms(uses, null) is { } narrowed)
            return narrowed.CountAsync(cancellationToken);
        if (uses is null)
            return _scan.CountAsync(cancellationToken);
        var keys = uses.SelectMany(use => Matches(new IndexRange(use, null), cancellationToken)).Select(row => row.Position.Key);
        return new((uses.Length > 1 ? keys.Distinct(StringComparer.Ordinal) : keys).LongCount());
    }

    /// <summary>A scan of the documents that have some words or elements. Null if they are many, and other indexes can serve.</summary>
    private QueryScan<TDocument>? ByTerms(IndexUse[]? others, string? afterKey)
    {
        if (snapshot?.KeysFor(plan) is not { } keys || (keys.Count > Few && others is not null))
            return null;
        var wanted = keys.Where(key => key.StartsWith(plan.KeyPrefix ?? "", StringComparison.Ordinal)
            && (afterKey is null || CodePointOrder.Instance.Compare(key, afterKey) > 0));
        return new(model, model.Json, plan) { Candidates = snapshot.Read(wanted.Order(CodePointOrder.Instance)) };
    }

    /// <summary>The indexes whose ranges together hold all matches; null to scan.</summary>
    private IndexUse[]? Choose(Func<IReadOnlyList<IndexUse>, IndexUse?> best)
    {
        if (snapshot is not { Complete: { Count: > 0 } indexes })
            return null;
        if (plan.KeyPrefix is { } prefix && prefix != QueryIndex.TenantOf(prefix) + "/" && snapshot.HasAtMost(prefix, Few))
            return null;
        var parts = IndexUse.Split(plan, indexes);
        IndexUse[] uses = [.. parts.Select(part => best(IndexUse.Ranked(part, indexes))).TakeWhile(use => use is { Narrows: true })!];
        return uses.Length == parts.Count ? uses : best(IndexUse.Ranked(plan, indexes)) is { } whole ? [whole] : null;
    }

    private IndexUse? ForPage(IReadOnlyList<IndexUse> ranked) => ranked is [{ Sorts: true, Narrows: true } first, ..] ? first
        : ranked.FirstOrDefault(use => use.Narrows && snapshot!.HasAtMost(new IndexRange(use, null), Few))
            ?? ranked.FirstOrDefault(use => use.Sorts)
            ?? (plan.Order.Count > 0 && ranked.Count > 0 ? ranked[0] : null); // a scan comes in key order, and so ends early

    /// <summary>The matches up to the end of the page, with all that the index does not sort apart from the last one.</summary>
    private IEnumerable<(QueryPosition Position, TDocument Document)> Page(
        IndexUse use, QueryPosition? after, int limit, CancellationToken cancellationToken)
    {
        int[] sorted =
            [.. Enumerable.Range(0, plan.Order.Count).Where(i => use.EqualityOn(plan.Order[i].Property) is null).Take(use.Ordered)];
        QueryValue ValueOf(QueryPosition position, int i) => JsonConditions.Parse(position.Values[i], plan.Order[i].Property);
        var (count, last) = (0, (QueryPosition?)null);
        foreach (var (position, document) in Matches(new IndexRange(use, after), cancellationToken))
        {
            if (last is not null && Array.Exists(sorted, i => ValueOf(position, i) != ValueOf(last, i)))
                yield break;
            if (!_scan.IsAfter(position, after))
                continue;
            yield return (position, document);
            if (++count == limit && use.IsExact)
                yield break;
            last = count == limit ? position : last;
        }
    }

    private IEnumerable<(QueryPosition Position, TDocument Document)> Matches(IndexRange range, CancellationToken cancellationToken)
    {
        foreach (var (key, document) in snapshot!.Read(range))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (key.StartsWith(plan.KeyPrefix ?? "", StringComparison.Ordinal) && _scan.Match(key, document) is { } position)
                yield return (position, document);
        }
    }
}
