using System.Linq.Expressions;
using Daybook.Projections;

namespace Daybook.Postgres.Queries;

/// <summary>
/// Implement this on a projection to have the database index individual properties of its read model documents, for faster queries.
/// </summary>
/// <remarks>
/// <see cref="IIndexedProjection{TDocument}"/> also supports composite indexes and sort directions, and needs no reference to this package.
/// </remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
public interface IIndexedDocuments<TDocument> : IIndexedProjection<TDocument>
    where TDocument : class
{
    /// <summary>The document properties to index, such as <c>b => b.Currency</c> or <c>o => o.Address.City</c>.</summary>
    /// <remarks>
    /// Times are indexed newest first. Lists and objects are indexed in PostgreSQL only, for <see cref="PostgresQuery{TDocument}"/>.
    /// </remarks>
    IEnumerable<Expression<Func<TDocument, object?>>> Indexed { get; }

    /// <inheritdoc/>
    void IIndexedProjection<TDocument>.DeclareIndexes(DocumentIndexes<TDocument> indexes)
    {
        foreach (var property in Indexed ?? [])
            indexes.ByIfUsable(property);
    }
}
