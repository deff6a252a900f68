using System.Collections.Immutable;
using System.Linq.Expressions;
using Daybook.Postgres.Documents;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Queries;

/// <summary>
/// A query of a projection's documents in PostgreSQL, which also takes conditions in SQL. It is immutable: each method returns a new query.
/// </summary>
/// <remarks>
/// Properties are compared and sorted as by <c>Query()</c>. The result comes from one statement, which sees a consistent snapshot.
/// Documents come in key order unless <see cref="OrderBy"/> sets another.
/// </remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed class PostgresQuery<TDocument> : IAsyncEnumerable<KeyValuePair<string, TDocument>>
    where TDocument : class
{
    private readonly IReadModel<TDocument> _source;
    private readonly PostgresReadModel<TDocument> _model;

    internal PostgresQuery(IReadModel<TDocument> source)
    {
        _source = source;
        _model = PostgresQueryExtensions.SinkOf(source);
        Query = _model.Query();
    }

    private PostgresQuery(PostgresQuery<TDocument> other)
    {
        _source = other._source;
        _model = other._model;
        Query = other.Query;
        Conditions = other.Conditions;
        Limit = other.Limit;
    }

    /// <summary>Looked up for each run, since a query that was built elsewhere must not run in a tenant's scope.</summary>
    private PostgresReadModel<TDocument> Sink => PostgresQueryExtensions.SinkOf(_source).Where(Conditions);

    private DocumentQuery<TDocument> Query { get; init; }

    private ImmutableList<SqlCondition> Conditions { get; init; } = [];

    private int? Limit { get; init; }

    /// <summary>Filters the documents by comparing a property with a value. Multiple <c>Where</c> calls are combined with AND.</summary>
    /// <param name="property">A property of the document, or one of such a property: <c>o => o.Address.City</c>.</param>
    /// <param name="comparison">The comparison.</param>
    /// <param name="value">The value to compare with. A list or object is compared by its JSON.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: <c>Query()</c> rejects the property or the value, or
    /// the call follows <see cref="Take"/>.</exception>
    public PostgresQuery<TDocument> Where<TValue>(Expression<Func<TDocument, TValue>> property, Comparison comparison, TValue value) =>
        With(nameof(Where), QueryTranslation.Compare(Query, property, OperatorOf(comparison), value));

    /// <summary>
    /// Filters the documents by a SQL condition on the columns <c>key</c> and <c>document</c>, such as <c>$"document->'Tags' ? {tag}"</c>.
    /// Interpolated values become parameters, never statement text.
    /// </summary>
    /// <remarks>Enums are sent as they are stored in documents, and times as timestamps.</remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the server cannot store a value, or the call follows
    /// <see cref="Take"/>.</exception>
    public PostgresQuery<TDocument> Where(FormattableString condition) =>
        new(With(nameof(Where), Query)) { Conditions = Conditions.Add(SqlCondition.Of(condition, _model.Json)) };

    /// <summary>Sorts the documents by a property, and then by key. Null comes last, or first when descending.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: <c>Query()</c> cannot sort by the property, or the call
    /// follows <see cref="Take"/>.</exception>
    public PostgresQuery<TDocument> OrderBy<TValue>(Expression<Func<TDocument, TValue>> property, bool descending = false) =>
        With(nameof(OrderBy), descending ? Query.OrderByDescending(property) : Query.OrderBy(property));

    /// <summary>Limits the number of documents returned. Call it last. If it is called several times, the smallest limit applies.</summary>
    public PostgresQuery<TDocument> Take(int count) => new(this) { Limit = Math.Max(0, Math.Min(count, Limit ?? count)) };

    /// <summary>The number of documents that meet the conditions, regardless of <see cref="Take"/>.</summary>
    /// <exception cref="DaybookException">See <see cref="GetAsyncEnumerator"/>.</exception>
    public ValueTask<long> CountAsync(CancellationToken cancellationToken = default) =>
        QueryTranslation.CountAsync(Query, Sink, cancellationToken);

    /// <summary>Runs the query. Avoid long pauses while enumerating, because a connection is held.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StoreFailed"/>: the database cannot be reached, or refused the statement;
    /// the message gives the reason.
    /// <see cref="ErrorCode.InvalidArgument"/>: a value of a condition cannot be sent. <see cref="ErrorCode.Corrupted"/>:
    /// a document cannot be read.</exception>
    public IAsyncEnumerator<KeyValuePair<string, TDocument>> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        ReadAsync(Sink, cancellationToken);

    /// <summary>Returns what writes the statement; null if a part of the query runs in the process.</summary>
    internal async ValueTask<Action<NpgsqlCommand>?> StatementAsync(PostgresReadModel<TDocument> sink, CancellationToken cancellationToken)
    {
        if (QueryTranslation.PlanOf(Query, sink) is not { } plan || await sink.MustScanAsync(plan, cancellationToken).ConfigureAwait(false))
            return null;
        var statement = await sink.StatementAsync(plan, cancellationToken).ConfigureAwait(false);
        return command => statement(command).Find(null, Limit ?? int.MaxValue);
    }

    private async IAsyncEnumerator<KeyValuePair<string, TDocument>> ReadAsync(
        PostgresReadModel<TDocument> sink, CancellationToken cancellationToken)
    {
        if (await StatementAsync(sink, cancellationToken).ConfigureAwait(false) is { } fill)
        {
            await foreach (var row in sink.ReadAsync(fill, cancellationToken).ConfigureAwait(false))
                yield return row;
        }
        else if (Limit != 0)
        {
            var rows = await QueryTranslation.FindAsync(Query, sink, Limit ?? int.MaxValue, cancellationToken).ConfigureAwait(false);
            foreach (var (position, document) in rows)
                yield return new(position.Key, document);
        }
    }

    private PostgresQuery<TDocument> With(string method, DocumentQuery<TDocument> query)
    {
        if (Limit is not null)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{method} cannot follow Take. Call it before Take, or apply it to the documents that the query returns.");
        }
        try
        {
            QueryTranslation.PlanOf(query, _model);
            return new(this) { Query = query };
        }
        catch (ArgumentException unsupported)
        {
            throw new DaybookException(ErrorCode.InvalidArgument, unsupported.Message, unsupported);
        }
    }

    private static ExpressionType OperatorOf(Comparison comparison) => comparison switch
    {
        Comparison.Equal => ExpressionType.Equal,
        Comparison.NotEqual => ExpressionType.NotEqual,
        Comparison.Below => ExpressionType.LessThan,
        Comparison.AtMost => ExpressionType.LessThanOrEqual,
        Comparison.AtLeast => ExpressionType.GreaterThanOrEqual,
        Comparison.Above => ExpressionType.GreaterThan,
        _ => throw new DaybookException(ErrorCode.InvalidArgument, $"The comparison {comparison} is unknown."),
    };
}
