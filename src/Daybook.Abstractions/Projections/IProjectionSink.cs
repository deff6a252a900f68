namespace Daybook.Projections;

/// <summary>A store for read models. Creating a writer or reader does no I/O; its first call opens the store.</summary>
public interface IProjectionSink
{
    /// <summary>Gives the read model store the id of the book whose events it will receive. Called before anything is written.</summary>
    /// <remarks>
    /// A durable sink stores this id with each checkpoint, and adds it to checkpoints that have none. Starting a projection from another
    /// book's checkpoint must fail with <see cref="ErrorCode.OtherBook"/>. The default implementation does nothing.
    /// </remarks>
    /// <param name="book">The id of the book, made once when the book is first opened.</param>
    void Bind(Guid book)
    {
    }

    /// <summary>Creates the writer that Daybook uses to apply events to a projection's documents in this store.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the class has no valid
    /// <see cref="ProjectionAttribute"/>.</exception>
    IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class;

    /// <summary>Creates the read model through which the application queries this version of a projection.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the class has no valid
    /// <see cref="ProjectionAttribute"/>.</exception>
    IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class;
}
