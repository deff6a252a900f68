namespace Daybook.Projections;

/// <summary>
/// Implemented by a document projection to give its read model indexes, in SQLite and PostgreSQL. An index that is added later is built
/// in the background, without a new version of the projection.
/// </summary>
/// <typeparam name="TDocument">The document type.</typeparam>
public interface IIndexedProjection<TDocument>
    where TDocument : class
{
    /// <summary>
    /// Declares the read model's indexes, such as <c>indexes.By(o => o.City).ThenByDescending(o => o.ListedAt)</c>. It must declare the
    /// same indexes on every call, and have no side effects.
    /// </summary>
    void DeclareIndexes(DocumentIndexes<TDocument> indexes);
}
