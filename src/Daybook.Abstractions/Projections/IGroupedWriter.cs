namespace Daybook.Projections;

/// <summary>A writer whose transactions are expensive enough to be shared, or avoided. A runner uses it once it has caught up.</summary>
internal interface IGroupedWriter : IProjectionWriter
{
    /// <summary>Null unless it holds the documents or rows of a batch.</summary>
    DocumentWeight? Weight => null;

    /// <summary>About how many events one write may have, so that it does not keep other consumers from the sink.</summary>
    int MaxEvents => int.MaxValue;

    /// <summary>Whether an event is known to change nothing in the read model. It calls the projection's code, which may throw.</summary>
    bool Ignores(ProjectedEvent projected);

    /// <summary>The same as <see cref="IProjectionWriter.ApplyAsync"/>, but the batch may share its transaction with others. It is queued
    /// before the call returns.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="gathered">Completes when the other batches of the moment are queued too, or the token is cancelled.</param>
    /// <param name="cancellationToken">Honored until the batch's turn to be written has come.</param>
    ValueTask ApplyAsync(ProjectionBatch batch, Task gathered, CancellationToken cancellationToken);
}
