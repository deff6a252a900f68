using System.Linq.Expressions;
using Daybook.Projections.Queries;

namespace Daybook.Projections;

public sealed partial class DocumentQuery<TDocument>
{
    /// <summary>Turns each document of a page into a result. The function runs in this process, so it may be any code.</summary>
    public DocumentSelection<TDocument, TResult> Select<TResult>(Func<TDocument, TResult> result)
    {
        ArgumentNullException.ThrowIfNull(result);
        return new(this, (documents, _) => new(documents.Select(result)));
    }

    /// <summary>Gives each document of a page its related document from another read model.</summary>
    /// <remarks>One query reads them by key after the page. They include every command that the page includes, unless
    /// <paramref name="related"/> allows stale reads, and may include later ones.</remarks>
    /// <param name="related">The other read model.</param>
    /// <param name="key">The key of a document's related document; null for none.</param>
    /// <param name="result">Combines both. The related document is null if it does not exist.</param>
    public DocumentSelection<TDocument, TResult> Join<TRelated, TResult>(
        IReadModel<TRelated> related, Func<TDocument, string?> key, Func<TDocument, TRelated?, TResult> result)
        where TRelated : class
    {
        ArgumentNullException.ThrowIfNull(related);
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(result);
        return new(this, async (documents, cancellationToken) =>
        {
            var keys = documents.Select(key).ToList();
            var found = await related.GetManyAsync([.. keys.OfType<string>().Distinct()], cancellationToken).ConfigureAwait(false);
            return documents.Zip(keys, (document, other) => result(document, other is null ? null : found.GetValueOrDefault(other)));
        });
    }

    /// <summary>Groups the matching documents by a value, such as <c>o => o.City</c> or <c>o => new { o.City, o.At.Year }</c>.</summary>
    public DocumentGroups<TKey, TDocument> GroupBy<TKey>(Expression<Func<TDocument, TKey>> key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new(this, key);
    }

    /// <summary>Returns the different values that the matching documents have, in the order of their first document's key.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there are more than 10,000 values. Otherwise as for
    /// <see cref="CountAsync"/>.</exception>
    /// <exception cref="ArgumentException">A lambda is not supported, or the query is sorted.</exception>
    public ValueTask<IReadOnlyList<TValue>> DistinctAsync<TValue>(
        Expression<Func<TDocument, TValue>> value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return GroupAsync<TValue>(value, _ => group => group[0], cancellationToken);
    }

    /// <summary>Returns the least value of the matching documents, ignoring nulls. Texts compare by code point.</summary>
    /// <exception cref="DaybookException">As for <see cref="CountAsync"/>.</exception>
    /// <exception cref="ArgumentException">A lambda is not supported.</exception>
    /// <exception cref="InvalidOperationException">There is no value, and its type cannot be null.</exception>
    public ValueTask<TValue?> MinAsync<TValue>(Expression<Func<TDocument, TValue>> value, CancellationToken cancellationToken = default) =>
        ExtremeAsync(value, isMax: false, cancellationToken);

    /// <summary>Returns the greatest value of the matching documents, ignoring nulls. Texts compare by code point.</summary>
    /// <exception cref="DaybookException">As for <see cref="CountAsync"/>.</exception>
    /// <exception cref="ArgumentException">A lambda is not supported.</exception>
    /// <exception cref="InvalidOperationException">There is no value, and its type cannot be null.</exception>
    public ValueTask<TValue?> MaxAsync<TValue>(Expression<Func<TDocument, TValue>> value, CancellationToken cancellationToken = default) =>
        ExtremeAsync(value, isMax: true, cancellationToken);

    /// <summary>Returns the average of a value of the matching documents, ignoring nulls; null if there is none.</summary>
    /// <exception cref="DaybookException">As for <see cref="CountAsync"/>.</exception>
    /// <exception cref="ArgumentException">A lambda is not supported.</exception>
    /// <exception cref="OverflowException">The sum is too large for its type.</exception>
    public ValueTask<decimal?> AverageAsync(Expression<Func<TDocument, decimal?>> value, CancellationToken cancellationToken = default) =>
        TotalAsync<decimal?>(nameof(Enumerable.Average), value, cancellationToken);

    /// <inheritdoc cref="AverageAsync(Expression{Func{TDocument, decimal?}}, CancellationToken)"/>
    public ValueTask<double?> AverageAsync(Expression<Func<TDocument, long?>> value, CancellationToken cancellationToken = default) =>
        TotalAsync<double?>(nameof(Enumerable.Average), value, cancellationToken);

    /// <inheritdoc cref="AverageAsync(Expression{Func{TDocument, decimal?}}, CancellationToken)"/>
    public ValueTask<double?> AverageAsync(Expression<Func<TDocument, double?>> value, CancellationToken cancellationToken = default) =>
        TotalAsync<double?>(nameof(Enumerable.Average), value, cancellationToken);

    /// <summary>Sums a value of the matching documents, ignoring nulls. Returns 0 if no document matches.</summary>
    /// <exception cref="DaybookException">As for <see cref="CountAsync"/>.</exception>
    /// <exception cref="ArgumentException">A lambda is not supported.</exception>
    /// <exception cref="OverflowException">The sum is too large for its type.</exception>
    public ValueTask<decimal> SumAsync(Expression<Func<TDocument, decimal?>> property, CancellationToken cancellationToken = default) =>
        TotalAsync<decimal>(nameof(Enumerable.Sum), property, cancellationToken);

    /// <inheritdoc cref="SumAsync(Expression{Func{TDocument, decimal?}}, CancellationToken)"/>
    public ValueTask<long> SumAsync(Expression<Func<TDocument, long?>> property, CancellationToken cancellationToken = default) =>
        TotalAsync<long>(nameof(Enumerable.Sum), property, cancellationToken);

    /// <summary>Sums a floating-point value of the matching documents.</summary>
    /// <remarks>Rounding depends on the order of addition, so the documents are read and added in key order.</remarks>
    /// <exception cref="DaybookException">As for <see cref="CountAsync"/>.</exception>
    /// <exception cref="ArgumentException">A lambda is not supported.</exception>
    public ValueTask<double> SumAsync(Expression<Func<TDocument, double?>> property, CancellationToken cancellationToken = default) =>
        TotalAsync<double>(nameof(Enumerable.Sum), property, cancellationToken);

    /// <param name="key">Null makes all documents one group.</param>
    /// <param name="select">Adds the totals, and returns what makes a result of a group's values.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    internal async ValueTask<IReadOnlyList<TResult>> GroupAsync<TResult>(
        LambdaExpression? key, Func<QueryGrouping, Func<object?[], object?>> select, CancellationToken cancellationToken)
    {
        var model = await ModelAsync(cancellationToken).ConfigureAwait(false);
        if (key is not null && !_order.IsEmpty)
            throw new QueryLambda(key, model.Json).Unsupported(
                "groups and distinct values do not keep the order of OrderBy. Remove it, and sort the result");
        var grouping = new QueryGrouping(key, model.Json);
        var result = select(grouping);
        var groups = await grouping.RunAsync(Unsorted.Prepare(model), cancellationToken).ConfigureAwait(false);
        return groups.ConvertAll(group => (TResult)result(group)!);
    }

    private async ValueTask<TResult> TotalAsync<TResult>(string method, LambdaExpression value, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(value);
        Func<object?[], object?> Select(QueryGrouping grouping)
        {
            var at = grouping.Add(method, value, typeof(TResult));
            return group => group[at];
        }
        return (await GroupAsync<TResult>(null, Select, cancellationToken).ConfigureAwait(false))[0];
    }

    /// <summary>A stored property is the first of a sorted page, which an index can serve.</summary>
    private async ValueTask<TValue?> ExtremeAsync<TValue>(
        Expression<Func<TDocument, TValue>> value, bool isMax, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(value);
        var model = await ModelAsync(cancellationToken).ConfigureAwait(false);
        var operand = new QueryLambda(value, model.Json).Operands.Of(value.Body);
        if (operand.Term is not QueryTerm.Value { Owner: null, Property: var property })
            return await TotalAsync<TValue>(isMax ? "Max" : "Min", value, cancellationToken).ConfigureAwait(false);
        QueryFilter[] isSet = [new(property, ExpressionType.NotEqual, null)];
        var query = new PreparedQuery<TDocument>(model, _keyPrefix,
            [.. Filters(model.Json), new(isSet, [isSet], _ => true, IsExact: true)], [new(new QuerySort(property, isMax), null)]);
        var first = await query.FindAsync(null, 1, cancellationToken).ConfigureAwait(false);
        return (TValue?)GroupTotal.Required(first is [var row] ? operand.Read(row.Document) : null, typeof(TValue));
    }
}
