using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Text.Json;
using Daybook.Projections.Queries;

namespace Daybook.Projections;

/// <summary>
/// Collects a projection's index declarations. In each index, list the properties that a query compares with <c>==</c> first, then its sort
/// keys.
/// </summary>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed class DocumentIndexes<TDocument>
    where TDocument : class
{
    private readonly JsonSerializerOptions _json;
    private readonly List<DocumentIndex<TDocument>> _indexes = [];

    internal DocumentIndexes(JsonSerializerOptions json) => _json = json;

    internal IEnumerable<QueryIndex> Declared =>
        _indexes.Where(index => index.Columns.Count > 0).Select(index => new QueryIndex([.. index.Columns]));

    internal List<TermIndex> Terms { get; } = [];

    /// <summary>The properties that are left out of their indexes, because they may depend on more than the document.</summary>
    internal IEnumerable<string> Unproved => _indexes.SelectMany(index => index.Unproved);

    /// <summary>
    /// Declares a read model index whose first column is the given property, ascending. Chain <c>ThenBy</c> to add more columns.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the property cannot be indexed.</exception>
    public DocumentIndex<TDocument> By<TValue>(Expression<Func<TDocument, TValue>> property) =>
        Add(new DocumentIndex<TDocument>(_json).ThenBy(property));

    /// <summary>
    /// Declares a read model index whose first column is the given property, descending, such as a date for newest-first queries.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the property cannot be indexed.</exception>
    public DocumentIndex<TDocument> ByDescending<TValue>(Expression<Func<TDocument, TValue>> property) =>
        Add(new DocumentIndex<TDocument>(_json).ThenByDescending(property));

    /// <summary>Declares an index of a list's elements, for conditions such as <c>o.Labels.Contains(label)</c>.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the elements cannot be indexed.</exception>
    public void ByEach<TElement>(Expression<Func<TDocument, IEnumerable<TElement>?>> list) => AddTerms(list, () => Each(list, null));

    /// <summary>Declares an index of a property of a list's elements, for <c>o.Lines.Any(line => line.Product == id)</c>.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the property cannot be indexed.</exception>
    public void ByEach<TElement, TValue>(
        Expression<Func<TDocument, IEnumerable<TElement>?>> list, Expression<Func<TElement, TValue>> property)
    {
        ArgumentNullException.ThrowIfNull(property);
        AddTerms(list, () => Each(list, property));
    }

    /// <summary>Declares an index for <c>Search</c> with exactly these properties, in any order.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a property is not a stored text, or there are more
    /// than 10.</exception>
    public void ByWords(params Expression<Func<TDocument, string?>>[] properties)
    {
        ArgumentNullException.ThrowIfNull(properties);
        ArgumentOutOfRangeException.ThrowIfZero(properties.Length);
        if (properties.Length > TextWords.MaxIndexed)
        {
            throw DocumentIndex<TDocument>.Invalid(properties[0], $"An index of words has at most {TextWords.MaxIndexed} properties. " +
                "Join the texts in one property, and search that.", null);
        }
        AddTerms(properties[0], () => new TermIndex(null, QuerySearch.StoredOf(QuerySearch.MembersOf(properties, _json))
            ?? throw new ArgumentException("The stored JSON does not always hold one of the texts. Store it in a plain property.")));
    }

    /// <summary>
    /// Adds an index on a property, or does nothing if the property cannot be indexed. Times are indexed descending, other values
    /// ascending.
    /// </summary>
    [Experimental("DAYBOOK900")]
    public void ByIfUsable(Expression<Func<TDocument, object?>> property)
    {
        try
        {
            var columns = By(property).Columns;
            if (columns is [{ Property.Kind: QueryValueKind.Instant or QueryValueKind.ClockTime } time])
                columns[0] = time with { IsDescending = true };
        }
        catch (DaybookException unusable) when (unusable.Code == ErrorCode.InvalidArgument)
        {
            // A sink may index it in its own way.
        }
    }

    private void AddTerms(LambdaExpression first, Func<TermIndex> index)
    {
        ArgumentNullException.ThrowIfNull(first);
        try
        {
            Terms.Add(index());
        }
        catch (ArgumentException unsupported)
        {
            throw DocumentIndex<TDocument>.Invalid(first, unsupported.Message, unsupported);
        }
    }

    private TermIndex Each(LambdaExpression list, LambdaExpression? property)
    {
        var elements = new QueryLambda(list, _json).ToMember();
        var member = property is null ? null : new QueryLambda(property, _json).ToMember();
        if (elements is not { Term: { } stored, Form: { IsList: true, Element: { } element } } || member is { IsStored: false })
            throw new ArgumentException("The stored JSON does not always hold it. Store it in a plain property.");
        return (member?.Form ?? element) is { IsSingleValue: true, HasOneJson: true } form
            ? new(stored.Property, [new QueryProperty(member?.Path ?? [], form.IndexKind)])
            : throw new ArgumentException("Only texts, numbers, enums, ids and DateOnly can. Name such a property of the elements.");
    }

    private DocumentIndex<TDocument> Add(DocumentIndex<TDocument> index)
    {
        _indexes.Add(index);
        return index;
    }
}

/// <summary>A builder for one index on a read model. Call <c>ThenBy</c> or <c>ThenByDescending</c> to add columns.</summary>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed class DocumentIndex<TDocument>
    where TDocument : class
{
    private const int MaxColumns = 16;

    private readonly JsonSerializerOptions _json;

    internal DocumentIndex(JsonSerializerOptions json) => _json = json;

    internal List<QuerySort> Columns { get; } = [];

    internal List<string> Unproved { get; } = [];

    /// <summary>Adds a property as the index's next column, in ascending order. Throws if the index already has 16 columns.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the property cannot be indexed.</exception>
    public DocumentIndex<TDocument> ThenBy<TValue>(Expression<Func<TDocument, TValue>> property) => Then(property, false);

    /// <summary>Adds a property as the index's next column, in descending order. Throws if the index already has 16 columns.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the property cannot be indexed.</exception>
    public DocumentIndex<TDocument> ThenByDescending<TValue>(Expression<Func<TDocument, TValue>> property) => Then(property, true);

    private DocumentIndex<TDocument> Then(LambdaExpression property, bool isDescending)
    {
        ArgumentNullException.ThrowIfNull(property);
        if (Columns.Count == MaxColumns)
            throw Invalid(property, $"An index has at most {MaxColumns} properties.", null);
        try
        {
            if (new QueryLambda(property, _json).ToIndexed(Unproved) is { } indexed)
                Columns.Add(new QuerySort(indexed, isDescending));
            return this;
        }
        catch (ArgumentException unsupported)
        {
            throw Invalid(property, unsupported.Message, unsupported);
        }
    }

    internal static DaybookException Invalid(LambdaExpression property, string why, Exception? error) =>
        new(ErrorCode.InvalidArgument, $"'{property}' of {typeof(TDocument).Name} cannot be indexed. {why}", error);
}
