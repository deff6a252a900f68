using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Text.Json;
using Daybook.Projections.Queries;

namespace Daybook.Projections;

/// <summary>Lets a storage provider put a query interface of its own on the translation of <c>Query()</c>.</summary>
/// <remarks>The methods reject what <see cref="DocumentQuery{TDocument}"/> rejects, with the same errors.</remarks>
[Experimental("DAYBOOK900")]
public static class QueryTranslation
{
    /// <summary>Adds a comparison of a property with a value. If the type lacks the operator, its JSON is compared.</summary>
    public static DocumentQuery<TDocument> Compare<TDocument>(
        DocumentQuery<TDocument> query, LambdaExpression property, ExpressionType comparison, object? value)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(property);
        return query.Filtered(json => StoredComparison.Translate(property, comparison, value, json));
    }

    /// <summary>Translates a query for a read model. Returns null if a part of it must run in the process.</summary>
    public static QueryPlan? PlanOf<TDocument>(DocumentQuery<TDocument> query, IQueryableReadModel<TDocument> model)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(query);
        return query.Prepare(model) is { RunsInSink: true } prepared ? prepared.Stored : null;
    }

    /// <summary>Runs a query on a read model, and returns up to <paramref name="limit"/> documents, which is at least 1.</summary>
    public static ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync<TDocument>(
        DocumentQuery<TDocument> query, IQueryableReadModel<TDocument> model, int limit, CancellationToken cancellationToken = default)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(query);
        return query.Prepare(model).FindAsync(null, limit, cancellationToken);
    }

    /// <summary>Counts the documents of a read model that match a query.</summary>
    public static ValueTask<long> CountAsync<TDocument>(
        DocumentQuery<TDocument> query, IQueryableReadModel<TDocument> model, CancellationToken cancellationToken = default)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(query);
        return query.Prepare(model).CountAsync(cancellationToken);
    }

    /// <summary>Returns where a list or object is stored; null for a single value, and if the JSON may not hold it.</summary>
    public static QueryProperty? StructureOf(LambdaExpression property, JsonSerializerOptions json)
    {
        ArgumentNullException.ThrowIfNull(property);
        return new QueryLambda(property, json).ToMember() is { Form.IsSingleValue: false } member ? member.Term?.Property : null;
    }
}
