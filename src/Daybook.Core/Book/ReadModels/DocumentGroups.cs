using System.Linq.Expressions;

namespace Daybook.Projections;

/// <summary>The documents of a query in groups, see <see cref="DocumentQuery{TDocument}.GroupBy"/>.</summary>
/// <typeparam name="TKey">What the documents of a group share.</typeparam>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed class DocumentGroups<TKey, TDocument>
    where TDocument : class
{
    private readonly DocumentQuery<TDocument> _query;
    private readonly LambdaExpression _key;

    internal DocumentGroups(DocumentQuery<TDocument> query, LambdaExpression key)
    {
        _query = query;
        _key = key;
    }

    /// <summary>Runs the query, and returns a result for each group, in the order of the groups' first document keys.</summary>
    /// <param name="result">May use the group's <c>Key</c>, <c>Count</c>, <c>LongCount</c>, <c>Sum</c>, <c>Average</c>, <c>Min</c> and
    /// <c>Max</c>, as in <c>g => new { g.Key, Total = g.Sum(o => o.Price) }</c>.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there are more than 10,000 groups. Otherwise as for
    /// <see cref="DocumentQuery{TDocument}.CountAsync"/>.</exception>
    /// <exception cref="ArgumentException">A lambda is not supported, or the query is sorted.</exception>
    /// <exception cref="OverflowException">A total is too large for its type.</exception>
    public ValueTask<IReadOnlyList<TResult>> SelectAsync<TResult>(
        Expression<Func<IGrouping<TKey, TDocument>, TResult>> result, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(result);
        return _query.GroupAsync<TResult>(_key, grouping => grouping.Select(result), cancellationToken);
    }
}
