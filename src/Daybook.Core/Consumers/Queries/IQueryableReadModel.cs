using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Daybook.Projections.Queries;

/// <summary>
/// A read model that can be filtered, sorted and counted. A storage provider implements it to run those queries in its database, such as in
/// SQL.
/// </summary>
/// <remarks>
/// By default, a query scans the documents in this process; a sink that can do better implements the methods. Each call sees a consistent
/// snapshot, and fails in the same ways as other reads of the read model.
/// </remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
public interface IQueryableReadModel<TDocument> : IReadModel<TDocument>
    where TDocument : class
{
    /// <summary>The options that the documents are serialized with. They must be read-only.</summary>
    JsonSerializerOptions Json { get; }

    /// <summary>
    /// Whether this read model can evaluate a query's OR conditions. If false (the default), Daybook checks them in memory on each
    /// document.
    /// </summary>
    [Experimental("DAYBOOK900")]
    bool SupportsChoices => false;

    /// <summary>Whether it evaluates <see cref="QueryPlan.Conditions"/>. If false (the default), Daybook checks them itself.</summary>
    [Experimental("DAYBOOK900")]
    bool SupportsTerms => false;

    /// <summary>
    /// Returns one page of query results: up to <paramref name="limit"/> matching documents in sort order, following the cursor
    /// <paramref name="after"/>.
    /// </summary>
    /// <param name="plan">The query.</param>
    /// <param name="after">The position, excluded; null to start at the beginning. No document needs to be there.</param>
    /// <param name="limit">The maximum number of documents; at least 1.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync(
        QueryPlan plan, QueryPosition? after, int limit, CancellationToken cancellationToken = default) =>
        new QueryScan<TDocument>(this, Json, plan).FindAsync(after, limit, cancellationToken);

    /// <summary>
    /// Skips <paramref name="offset"/> matching documents and returns up to <paramref name="limit"/> more, in the query's sort order. By
    /// default it returns null, meaning not supported.
    /// </summary>
    /// <returns>Null to let the caller skip them with <see cref="FindAsync"/>.</returns>
    [Experimental("DAYBOOK900")]
    ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>?> FindAtAsync(
        QueryPlan plan, long offset, int limit, CancellationToken cancellationToken = default) => default;

    /// <summary>Counts the matching documents.</summary>
    ValueTask<long> CountAsync(QueryPlan plan, CancellationToken cancellationToken = default) =>
        new QueryScan<TDocument>(this, Json, plan).CountAsync(cancellationToken);

    /// <summary>Groups the matching documents, and returns the first groups in the order of their first document's key.</summary>
    /// <param name="plan">The query.</param>
    /// <param name="keys">The values that the documents of a group share. Without any, all documents are one group.</param>
    /// <param name="totals">What to compute for each group.</param>
    /// <param name="limit">The maximum number of groups.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>The totals of each group, and its first document if there are keys. Null to let the caller group them. That is required
    /// if <see cref="decimal"/> could round a partial sum.</returns>
    [Experimental("DAYBOOK900")]
    ValueTask<IReadOnlyList<(TDocument? First, IReadOnlyList<decimal?> Totals)>?> GroupAsync(QueryPlan plan, IReadOnlyList<QueryTerm> keys,
        IReadOnlyList<QueryTotal> totals, int limit, CancellationToken cancellationToken = default) => default;
}
