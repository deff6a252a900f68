using System.Linq.Expressions;
using Daybook.Projections;

namespace Daybook.Postgres.Queries;

/// <summary>
/// Declares indexes of one property each. <see cref="IIndexedProjection{TDocument}"/> also offers several properties and directions, and
/// needs no reference to this package.
/// </summary>
/// <typeparam name="TDocument">The document type.</typeparam>
public interface IIndexedDocuments<TDocument> : IIndexedProjection<TDocument>
    where TDocument : class
{
    /// <summary>The properties, such as <c>b => b.Currency</c> or <c>o => o.Address.City</c>. Times are indexed newest first. Lists and
    /// objects are indexed in PostgreSQL only, for <see cref="PostgresQuery{TDocument}"/>.</summary>
    IEnumerable<Expression<Func<TDocument, object?>>> Indexed { get; }

    /// <inheritdoc/>
    void IIndexedProjection<TDocument>.DeclareIndexes(DocumentIndexes<TDocument> indexes)
    {
        foreach (var property in Indexed ?? [])
            indexes.ByIfUsable(property);
    }
}
