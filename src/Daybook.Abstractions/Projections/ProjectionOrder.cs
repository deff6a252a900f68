namespace Daybook.Projections;

/// <summary>The order in which a projection gets the events of different streams. Each stream's events are always in order.</summary>
public enum ProjectionOrder
{
    /// <summary>The default, which is <see cref="ByCommand"/>.</summary>
    Automatic,

    /// <summary>Events from all partitions arrive in one book-wide order, with each command's events together.</summary>
    /// <remarks>Offsets within a partition may decrease from one event to the next.</remarks>
    ByCommand,

    /// <summary>
    /// Events from all partitions are merged into one book-wide sequence, and each partition's events stay in their stored order.
    /// </summary>
    /// <remarks>A transaction's events may not arrive together.</remarks>
    ByRecord,

    /// <summary>Events are ordered only within each partition.</summary>
    /// <remarks>The projection runs on all nodes at once, and a rebuild may see another order.</remarks>
    ByPartition,
}
