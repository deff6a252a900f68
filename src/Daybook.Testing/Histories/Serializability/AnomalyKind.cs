namespace Daybook.Testing.Histories.Serializability;

/// <summary>The kinds of anomalies that violate strict serializability. Names that start with G follow Adya's classification.</summary>
public enum AnomalyKind
{
    /// <summary>A list holds the same value twice.</summary>
    DuplicateElements,

    /// <summary>A list holds a value that nobody appended.</summary>
    GarbageRead,

    /// <summary>Aborted read: a list contains a value from a failed transaction.</summary>
    G1a,

    /// <summary>Intermediate read: a read saw some of another transaction's appends to a list, but not its last.</summary>
    G1b,

    /// <summary>
    /// A transaction's reads contradict its own operations: it misses its earlier appends, sees its later ones, or sees a list change.
    /// </summary>
    Internal,

    /// <summary>Two reads of a list disagree: neither is a prefix of the other.</summary>
    IncompatibleOrder,

    /// <summary>A transaction's append to a list appears before, or without, its earlier append to that list.</summary>
    TornTransaction,

    /// <summary>A cycle of write-write dependencies.</summary>
    G0,

    /// <summary>A cycle of write-write and write-read dependencies.</summary>
    G1c,

    /// <summary>A cycle with one read-write dependency, such as read skew.</summary>
    GSingle,

    /// <summary>A cycle with several read-write dependencies, such as write skew.</summary>
    G2,
}
