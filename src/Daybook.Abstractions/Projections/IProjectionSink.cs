namespace Daybook.Projections;

/// <summary>A store for read models. Creating a writer or reader does no I/O; its first call opens the store.</summary>
public interface IProjectionSink
{
    /// <summary>
    /// Names the book whose events the sink receives, before anything is written. A sink that outlives its process stores the id with each
    /// checkpoint, adopts it where a checkpoint has none, and refuses to start a projection whose checkpoint names another book
    /// (<see cref="ErrorCode.OtherBook"/>): the offsets of one journal mean nothing in another. Default: nothing.
    /// </summary>
    /// <param name="book">The id of the book, made once when the book is first opened.</param>
    void Bind(Guid book)
    {
    }

    /// <summary>Creates the writer through which the runner applies a projection's events.</summary>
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
