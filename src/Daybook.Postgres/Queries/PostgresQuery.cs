using System.Collections.Immutable;
using System.Linq.Expressions;
using Daybook.Postgres.Documents;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Queries;

/// <summary>
/// A query that filters and sorts a projection's documents in PostgreSQL. It is immutable: each method returns a new query.
/// </summary>
/// <remarks>
/// Enumerating it runs one statement, which sees a consistent snapshot. Documents come in key order unless <see cref="OrderBy"/> sets
/// another.
/// </remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed class PostgresQuery<TDocument> : IAsyncEnumerable<KeyValuePair<string, TDocument>>
    where TDocument : class
{
    private readonly IReadModel<TDocument> _source;
    private readonly PostgresReadModel<TDocument> _model;

    internal PostgresQuery(IReadModel<TDocument> source) => (_source, _model) = (source, PostgresQueryExtensions.SinkOf(source));

    private PostgresQuery(PostgresQuery<TDocument> other) =>
        (_source, _model, Conditions, Order, Limit, Properties) =
            (other._source, other._model, other.Conditions, other.Order, other.Limit, other.Properties);

    /// <summary>Looked up for each run, since a query that was built elsewhere must not run in a tenant's scope.</summary>
    private PostgresReadModel<TDocument> Sink => PostgresQueryExtensions.SinkOf(_source);

    private ImmutableList<QueryCondition> Conditions { get; init; } = [];

    private ImmutableList<DocumentProperty> Properties { get; init; } = [];

    private string Order { get; init; } = "key";

    private long? Limit { get; init; }

    /// <summary>Filters the documents by comparing a property with a value. Multiple <c>Where</c> calls are combined with AND.</summary>
    /// <param name="property">A property of the document, or one of such a property: <c>o => o.Address.City</c>.</param>
    /// <param name="comparison">The comparison.</param>
    /// <param name="value">The value to compare with; it is serialized like the property, so a decimal keeps every digit.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the property is not serialized, or the value has no
    /// order.</exception>
    public PostgresQuery<TDocument> Where<TValue>(Expression<Func<TDocument, TValue>> property, Comparison comparison, TValue value)
    {
        var by = Property(property);
        return new(this) { Conditions = Conditions.Add(QueryCondition.Of(by, comparison, value)), Properties = Properties.Add(by) };
    }

    /// <summary>
    /// Filters the documents by a SQL condition on the columns <c>key</c> and <c>document</c>, such as <c>$"document->'Tags' ? {tag}"</c>.
    /// Interpolated values become parameters, never statement text.
    /// </summary>
    /// <remarks>Enums are sent as they are stored in documents, and times as timestamps.</remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the server cannot store a value.</exception>
    public PostgresQuery<TDocument> Where(FormattableString condition) =>
        new(this) { Conditions = Conditions.Add(QueryCondition.Of(condition, _model.Json)) };

    /// <summary>Sorts the documents by a property, and then by key. Null comes last, or first when descending.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the property is not serialized, or the text of its
    /// values does not sort as they do (<see cref="TimeSpan"/>, <see cref="Version"/>).</exception>
    public PostgresQuery<TDocument> OrderBy<TValue>(Expression<Func<TDocument, TValue>> property, bool descending = false)
    {
        var by = Property(property);
        by.RequireOrder();
        var order = $"{by.Limited(by.As(by.Kind))} {(descending ? "desc" : "asc")}, key";
        return new(this) { Order = order, Properties = Properties.Add(by) };
    }

    /// <summary>Limits the number of documents returned. If it is called several times, the smallest limit applies.</summary>
    public PostgresQuery<TDocument> Take(int count) => new(this) { Limit = Math.Max(0, Math.Min(count, Limit ?? count)) };

    /// <summary>The number of documents that meet the conditions, regardless of <see cref="Take"/>.</summary>
    /// <exception cref="DaybookException">See <see cref="GetAsyncEnumerator"/>.</exception>
    public ValueTask<long> CountAsync(CancellationToken cancellationToken = default) => CountAsync(Sink, cancellationToken);

    /// <summary>Runs the query. Avoid long pauses while enumerating, because a connection is held.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StoreFailed"/>: the database cannot be reached, or refused the statement;
    /// the message gives the reason.
    /// <see cref="ErrorCode.InvalidArgument"/>: a value of a condition cannot be sent. <see cref="ErrorCode.Corrupted"/>:
    /// a document cannot be read.</exception>
    public IAsyncEnumerator<KeyValuePair<string, TDocument>> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        ReadAsync(Sink, cancellationToken);

    internal void Fill(NpgsqlCommand command) =>
        Fill(command, "key, document", $" order by {Order}{(Limit is { } limit ? FormattableString.Invariant($" limit {limit}") : "")}");

    private void Fill(NpgsqlCommand command, string columns, string rest)
    {
        var parameters = new List<object?>();
        var where = string.Join(" and ", Conditions.Select(c => c.Sql(parameters)));
        command.CommandText = $"select {columns} from {_model.Source}{(where.Length == 0 ? "" : $" where {where}")}{rest}";
        foreach (var value in parameters)
            command.Parameters.Add(new NpgsqlParameter { Value = value ?? DBNull.Value });
    }

    private async ValueTask<long> CountAsync(PostgresReadModel<TDocument> sink, CancellationToken cancellationToken)
    {
        await sink.Previous.RequireAsync(Properties, cancellationToken).ConfigureAwait(false);
        return await sink.CountAsync(c => Fill(c, "count(*)", ""), cancellationToken).ConfigureAwait(false);
    }

    private async IAsyncEnumerator<KeyValuePair<string, TDocument>> ReadAsync(
        PostgresReadModel<TDocument> sink, CancellationToken cancellationToken)
    {
        await sink.Previous.RequireAsync(Properties, cancellationToken).ConfigureAwait(false);
        await foreach (var row in sink.ReadAsync(Fill, cancellationToken).ConfigureAwait(false))
            yield return row;
    }

    private DocumentProperty Property(LambdaExpression lambda)
    {
        var property = DocumentProperty.Of(lambda, _model.Json);
        property.RequireStored();
        return property;
    }
}
