namespace Daybook.Projections;

/// <summary>The order in which a projection gets the events of different streams. Each stream's events are always in order.</summary>
public enum ProjectionOrder
{
    /// <summary><see cref="ByRecord"/> if the projection's code reads positions or cannot be inspected; otherwise
    /// <see cref="ByCommand"/>.</summary>
    Automatic,

    /// <summary>The book's order, with the events of each command together. Offsets within a partition may fall.</summary>
    ByCommand,

    /// <summary>The book's order, with rising offsets in each partition. A transaction's events may come at different moments.</summary>
    ByRecord,

    /// <summary>No order between partitions. The projection runs on all nodes at once, and a rebuild may see another order.</summary>
    ByPartition,
}
