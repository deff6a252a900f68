namespace Daybook.Projections;

/// <summary>The order in which a projection gets the events of different streams. Each stream's events are always in order.</summary>
public enum ProjectionOrder
{
    /// <summary>
    /// Daybook chooses the order: <see cref="ByRecord"/> if the projection's code reads positions or cannot be inspected; otherwise
    /// <see cref="ByCommand"/>.
    /// </summary>
    Automatic,

    /// <summary>Events from all partitions arrive in one book-wide order, with each command's events together.</summary>
    /// <remarks>Offsets within a partition may decrease from one event to the next.</remarks>
    ByCommand,

    /// <summary>Events from all partitions arrive in one book-wide order that keeps each partition's offsets ascending.</summary>
    /// <remarks>A transaction's events may not arrive together.</remarks>
    ByRecord,

    /// <summary>Events are ordered only within each partition.</summary>
    /// <remarks>The projection runs on all nodes at once, and a rebuild may see another order.</remarks>
    ByPartition,
}
