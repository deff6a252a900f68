using System.Collections.Immutable;
using System.Linq.Expressions;
using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Projections.Queries;

namespace Daybook.Projections;

/// <summary>A query that filters, sorts and pages a projection's documents. It is immutable: each method returns a new query.</summary>
/// <remarks>
/// Every read model store gives the same results. As in LINQ, the lambdas are evaluated, and checked, each time the query runs.
/// </remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed partial class DocumentQuery<TDocument>
    where TDocument : class
{
    private const int MaxPageSize = 1000;

    private readonly IReadModel<TDocument> _model;
    private readonly string? _keyPrefix;
    private readonly ImmutableList<Func<JsonSerializerOptions, TranslatedFilter[]>> _conditions;
    private readonly ImmutableList<(LambdaExpression Property, bool IsDescending)> _order;

    /// <param name="model">The read model.</param>
    /// <param name="keyPrefix">Becomes <see cref="QueryPlan.KeyPrefix"/>; null or empty for all keys.</param>
    internal DocumentQuery(IReadModel<TDocument> model, string? keyPrefix)
        : this(model, string.IsNullOrEmpty(keyPrefix) ? null : keyPrefix, [], [])
    {
    }

    private DocumentQuery(IReadModel<TDocument> model, string? keyPrefix,
        ImmutableList<Func<JsonSerializerOptions, TranslatedFilter[]>> conditions,
        ImmutableList<(LambdaExpression Property, bool IsDescending)> order)
    {
        _model = model;
        _keyPrefix = keyPrefix;
        _conditions = conditions;
        _order = order;
    }

    private DocumentQuery<TDocument> Unsorted => new(_model, _keyPrefix, _conditions, []);

    /// <summary>Filters the documents by a condition. If you call it several times, a document must meet all the conditions.</summary>
    /// <param name="condition">May use properties, operators, the methods of texts, numbers and times, <c>Contains</c>, <c>Any</c>,
    /// <c>All</c> and <c>Count</c> on lists, and the keys of dictionaries.</param>
    public DocumentQuery<TDocument> Where(Expression<Func<TDocument, bool>> condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        return Filtered(json => new QueryLambda(condition, json).ToFilters());
    }

    /// <summary>Keeps the documents in which each word of a text starts a word of some properties, ignoring case and accents.</summary>
    /// <remarks><see cref="DocumentIndexes{TDocument}.ByWords"/> with the same properties declares an index for it.</remarks>
    /// <param name="text">Up to 1,000 characters and 32 words. It has no operators. Null or white space keeps all documents.</param>
    /// <param name="properties">The texts to search; at least one.</param>
    public DocumentQuery<TDocument> Search(string? text, params Expression<Func<TDocument, string?>>[] properties)
    {
        ArgumentNullException.ThrowIfNull(properties);
        if (properties.Length == 0)
            throw new ArgumentException("Name the properties to search, as in Search(text, o => o.Title).", nameof(properties));
        return Filtered(json => QuerySearch.Translate(text, properties, json));
    }

    /// <summary>Lets the query lack recent commands, see <see cref="IReadModel{TDocument}.AllowStale"/>.</summary>
    public DocumentQuery<TDocument> AllowStale() => new(_model.AllowStale(), _keyPrefix, _conditions, _order);

    /// <summary>Sorts by a property, with nulls last, and replaces any earlier order. Ties are sorted by key.</summary>
    public DocumentQuery<TDocument> OrderBy<TValue>(Expression<Func<TDocument, TValue>> property) => Sorted([], property, false);

    /// <summary>Sorts by a property, descending with nulls first, and replaces any earlier order. Ties are sorted by key.</summary>
    public DocumentQuery<TDocument> OrderByDescending<TValue>(Expression<Func<TDocument, TValue>> property) => Sorted([], property, true);

    /// <summary>Breaks ties in the current sort order by another property, ascending with nulls last.</summary>
    public DocumentQuery<TDocument> ThenBy<TValue>(Expression<Func<TDocument, TValue>> property) => Sorted(_order, property, false);

    /// <summary>Breaks ties in the current sort order by another property, descending with nulls first.</summary>
    public DocumentQuery<TDocument> ThenByDescending<TValue>(Expression<Func<TDocument, TValue>> property) =>
        Sorted(_order, property, true);

    /// <summary>
    /// Runs the query, and returns one page of documents with a cursor for the next page. Each page is read from a consistent snapshot.
    /// </summary>
    /// <remarks>
    /// A document that keeps matching and keeps its sort values appears on exactly one page, whatever happens to other documents between
    /// the calls.
    /// </remarks>
    /// <param name="size">The maximum number of documents, from 1 to 1,000.</param>
    /// <param name="cursor"><see cref="DocumentPage{TDocument}.Next"/> of the previous page; null or empty for the first page.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the size is out of range, the cursor is damaged, belongs
    /// to another query or has lost its place, or no document can hold a value. Otherwise it fails as any read of the read model
    /// does.</exception>
    /// <exception cref="ArgumentException">A lambda is not supported.</exception>
    public async ValueTask<DocumentPage<TDocument>> PageAsync(
        int size, string? cursor = null, CancellationToken cancellationToken = default)
    {
        CheckSize(size);
        var model = await ModelAsync(cancellationToken).ConfigureAwait(false);
        var query = Prepare(model);
        var cursors = new QueryCursor(typeof(TDocument), query.Declared, query.RunsInSink, ScopeOf(model).Prefix);
        var cipher = string.IsNullOrEmpty(cursor) ? null : await CipherAsync(cancellationToken).ConfigureAwait(false);
        var after = string.IsNullOrEmpty(cursor)
            ? null
            : await cursors.Read(cursor, cipher).RestoreAsync(query, cancellationToken).ConfigureAwait(false);
        var rows = await query.FindAsync(after, size + 1, cancellationToken).ConfigureAwait(false);
        return new DocumentPage<TDocument>(
            [.. rows.Take(size).Select(row => KeyValuePair.Create(row.Position.Key, row.Document))],
            rows.Count > size
                ? cursors.Write(
                    CursorPosition.Between(rows[size - 1].Position, rows[size].Position, query.Declared.Order),
                    cipher ?? await CipherAsync(cancellationToken).ConfigureAwait(false))
                : null);
    }

    /// <summary>
    /// Reads a page by its number, and counts all matching documents. Pages shift when documents change between the calls, and later pages
    /// cost more. To visit every document once, use <see cref="PageAsync"/>.
    /// </summary>
    /// <param name="number">The page number, from 1.</param>
    /// <param name="size">The maximum number of documents, from 1 to 1,000.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the number or size is out of range. Otherwise as for
    /// <see cref="CountAsync"/>.</exception>
    /// <exception cref="ArgumentException">A lambda is not supported.</exception>
    public async ValueTask<NumberedPage<TDocument>> NumberedPageAsync(int number, int size, CancellationToken cancellationToken = default)
    {
        CheckSize(size);
        if (number < 1)
            throw new DaybookException(ErrorCode.InvalidArgument, $"Page numbers start at 1, but the number is {number}.");
        var (query, offset) = (Prepare(await ModelAsync(cancellationToken).ConfigureAwait(false)), (number - 1L) * size);
        var rows = await query.FindAtAsync(offset, size + 1, cancellationToken).ConfigureAwait(false);
        var total = offset + rows.Count;
        if (rows.Count > size || (rows.Count == 0 && offset > 0))
        {
            // The count is a second read, and must not contradict the page.
            var counted = await query.CountAsync(cancellationToken).ConfigureAwait(false);
            total = rows.Count == 0 ? Math.Min(counted, total) : Math.Max(counted, total);
        }
        return new([.. rows.Take(size).Select(row => KeyValuePair.Create(row.Position.Key, row.Document))], number, size, total);
    }

    /// <summary>Counts the documents that meet the conditions.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no document can hold a value. Otherwise it fails as
    /// any read of the read model does.</exception>
    /// <exception cref="ArgumentException">A lambda is not supported.</exception>
    public async ValueTask<long> CountAsync(CancellationToken cancellationToken = default)
    {
        var model = await ModelAsync(cancellationToken).ConfigureAwait(false);
        return await Prepare(model).CountAsync(cancellationToken).ConfigureAwait(false);
    }

    internal DocumentQuery<TDocument> Filtered(Func<JsonSerializerOptions, TranslatedFilter[]> condition) =>
        new(_model, _keyPrefix, _conditions.Add(condition), _order);

    private static void CheckSize(int size)
    {
        if (size is < 1 or > MaxPageSize)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The page size must be from 1 to {MaxPageSize}, but is {size}.");
    }

    private DocumentQuery<TDocument> Sorted(
        ImmutableList<(LambdaExpression Property, bool IsDescending)> first, LambdaExpression property, bool isDescending)
    {
        ArgumentNullException.ThrowIfNull(property);
        return new(_model, _keyPrefix, _conditions, first.Add((property, isDescending)));
    }

    private async ValueTask<CursorCipher?> CipherAsync(CancellationToken cancellationToken)
    {
        var key = _model switch
        {
            InjectedReadModel<TDocument> injected => injected.Cursors,
            AmbientReadModel<TDocument> opened => opened.Cursors,
            _ => await CursorKey.BehindAsync(_model, cancellationToken).ConfigureAwait(false),
        };
        return await key.CipherAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A wrapper hides its read model's scope, so that of the caller counts.</summary>
    private TenantScope ScopeOf(IQueryableReadModel<TDocument> model) => model is TenantReadModel<TDocument> own ? own.Scope
        : _model is InjectedReadModel<TDocument> or AmbientReadModel<TDocument> ? default : AmbientTenant.Innermost;

    private TranslatedFilter[] Filters(JsonSerializerOptions json) => [.. _conditions.SelectMany(condition => condition(json))];

    internal PreparedQuery<TDocument> Prepare(IQueryableReadModel<TDocument> model) => new(
        model, _keyPrefix, Filters(model.Json),
        [.. _order.Select(sort => new QueryLambda(sort.Property, model.Json).ToSort(sort.IsDescending))]);

    private async ValueTask<IQueryableReadModel<TDocument>> ModelAsync(CancellationToken cancellationToken)
    {
        var model = _model is InjectedReadModel<TDocument> injected
            ? await injected.OpenedAsync(cancellationToken).ConfigureAwait(false)
            : (_model as AmbientReadModel<TDocument>)?.Current ?? _model;
        return model as IQueryableReadModel<TDocument> ?? new ScannedReadModel<TDocument>(model);
    }
}
