namespace Daybook.Projections;

/// <summary>A writer whose read model can be refolded: computed again from the events that are left after a removal.</summary>
/// <remarks>Without it, a book refuses the removals that are not listed in <see cref="ProjectionAttribute.Handles"/>.</remarks>
public interface IRefoldWriter : IProjectionWriter
{
    /// <summary>Reads which events the read model includes. It claims nothing, and may overlap with batches.</summary>
    ValueTask<ReadModelProgress> ReadProgressAsync(CancellationToken cancellationToken = default);

    /// <summary>Raises <see cref="ReadModelProgress.LastRemoval"/>. A store that loses a refold must lose this write too.</summary>
    /// <param name="number">The new value. A higher one is kept.</param>
    /// <param name="onlyIfNew">Whether to do nothing if any partition of the read model has been claimed.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask SaveLastRemovalAsync(long number, bool onlyIfNew, CancellationToken cancellationToken = default);

    /// <summary>Creates the object that refolds the read model. For documents, return a <c>DocumentRefold</c>.</summary>
    Refold NewRefold();
}

/// <summary>Which events a read model includes.</summary>
/// <param name="Checkpoints">For each claimed partition, the offset of the first record that is not applied.</param>
/// <param name="Position">The saved position of a read model that follows the book's order; otherwise empty.</param>
public sealed record ReadModelProgress(IReadOnlyDictionary<PartitionId, JournalOffset> Checkpoints, string Position)
{
    /// <summary>The events that operators have skipped. A refold leaves them out too. Default: none.</summary>
    public IReadOnlyCollection<(StreamId Stream, StreamVersion Version)> Skipped { get; init; } = [];

    /// <summary>The number of the last removal that the read model has followed; 0 if none was saved.</summary>
    public long LastRemoval { get; init; }

    /// <summary>It covers at least the included events.</summary>
    internal KeyOrigins Origins { get; init; } = KeyOrigins.None;

    /// <summary>Whether no record is applied.</summary>
    internal bool IsEmpty => Checkpoints.Values.All(static next => next.Value == 0);

    internal bool HasSameEvents(ReadModelProgress other) =>
        Position == other.Position && Checkpoints.All(each => other.Checkpoints.GetValueOrDefault(each.Key) == each.Value)
        && other.Checkpoints.All(each => Checkpoints.GetValueOrDefault(each.Key) == each.Value);
}
