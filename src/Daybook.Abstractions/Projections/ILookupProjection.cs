namespace Daybook.Projections;

/// <summary>
/// A document projection that can read its other documents while it handles an event, to choose keys and to compute values.
/// </summary>
/// <remarks>
/// It always runs <see cref="ProjectionOrder.ByCommand"/>, so it gets the events in the book's order, and a rebuild gives the same
/// documents. Both methods must be pure. They are also called to find out which documents to load, and those results are discarded.
/// </remarks>
/// <typeparam name="TDocument">A plain record that System.Text.Json can write.</typeparam>
public interface ILookupProjection<TDocument> : IDocumentProjection<TDocument> where TDocument : class
{
    /// <summary>Returns the keys of the documents that an event changes, in the order in which they are changed.</summary>
    /// <param name="projected">The event.</param>
    /// <param name="documents">The documents after all earlier events.</param>
    IEnumerable<string> KeysOf(ProjectedEvent projected, IDocuments<TDocument> documents);

    /// <summary>Applies an event to a document, and returns the new document or null to delete it.</summary>
    /// <param name="key">One of the keys returned for the event.</param>
    /// <param name="document">The document before; null when there is none.</param>
    /// <param name="projected">The event.</param>
    /// <param name="documents">The documents after all earlier events, and after this one for its earlier keys.</param>
    TDocument? Apply(string key, TDocument? document, ProjectedEvent projected, IDocuments<TDocument> documents);

    IEnumerable<string> IDocumentProjection<TDocument>.KeysOf(ProjectedEvent projected) => throw DocumentLookups.Unsupported();

    TDocument? IDocumentProjection<TDocument>.Apply(string key, TDocument? document, ProjectedEvent projected) =>
        throw DocumentLookups.Unsupported();
}

/// <summary>Lets an <see cref="ILookupProjection{TDocument}"/> read its own documents while it handles an event.</summary>
/// <remarks>Only the documents of that event's tenant are visible.</remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
public interface IDocuments<out TDocument> where TDocument : class
{
    /// <summary>Gets a document, or null if there is none or the key is not valid. Changing the returned object has no effect.</summary>
    TDocument? Find(string? key);
}

internal static class DocumentLookups
{
    [System.Diagnostics.CodeAnalysis.UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "The fold uses the interface.")]
    public static bool AreUsedBy(Type projection) => Array.Exists(projection.GetInterfaces(),
        each => each.IsGenericType && each.GetGenericTypeDefinition() == typeof(ILookupProjection<>));

    public static DaybookException Unsupported() => new(ErrorCode.InvalidArgument,
        "This sink cannot run a projection that looks up documents. Use the sink for memory, SQLite or PostgreSQL.");
}
