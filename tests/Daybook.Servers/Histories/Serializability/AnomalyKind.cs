namespace Daybook.Servers.Histories.Serializability;

/// <summary>
/// The kinds of consistency bugs that <see cref="StrictSerializabilityChecker"/> finds in test transactions, which read lists and append to
/// them.
/// </summary>
/// <remarks>Names that start with G follow Adya's classification of isolation anomalies.</remarks>
public enum AnomalyKind
{
    /// <summary>A transaction read a list that contained the same value twice, although a test appends each value only once.</summary>
    DuplicateElements,

    /// <summary>A transaction read a value that no transaction had appended to that list.</summary>
    GarbageRead,

    /// <summary>A transaction read a value that was written by a failed transaction (an aborted read).</summary>
    G1a,

    /// <summary>
    /// A transaction saw another one half finished: it read some of the other's appends to a list, but not the last (an intermediate read).
    /// </summary>
    G1b,

    /// <summary>
    /// A transaction's reads contradict its own earlier reads or its own writes. For example, it appended a value to a list and then read
    /// the list without that value.
    /// </summary>
    /// <remarks>It may also have seen its later appends, or seen a list change between two reads.</remarks>
    Internal,

    /// <summary>
    /// Two reads of a test's append-only list contradict each other, such as <c>[1, 2]</c> and <c>[2, 1]</c>. One should always be a prefix
    /// of the other.
    /// </summary>
    IncompatibleOrder,

    /// <summary>
    /// A transaction's writes were applied partly or out of order. For example, it appended 1 and then 2 to a list, but a reader saw
    /// <c>[2]</c> or <c>[2, 1]</c>.
    /// </summary>
    TornTransaction,

    /// <summary>
    /// Transactions' writes were applied in contradictory orders. For example, A wrote before B in one list, but after B in another.
    /// </summary>
    /// <remarks>The dependency cycle has no write-read or read-write dependency.</remarks>
    G0,

    /// <summary>
    /// A transaction read data from another transaction that must have run after it. For example, A and B each read what the other wrote.
    /// </summary>
    /// <remarks>The dependency cycle has at least one write-read dependency, and no read-write dependency.</remarks>
    G1c,

    /// <summary>
    /// A transaction missed a write by another transaction that must have run before it. For example, it saw only one side of a transfer
    /// (read skew).
    /// </summary>
    /// <remarks>The dependency cycle has exactly one read-write dependency.</remarks>
    GSingle,

    /// <summary>
    /// Write skew: transactions missed each other's writes, which could not happen if they ran one at a time. For example, A and B each
    /// appended to a list that the other read as empty.
    /// </summary>
    /// <remarks>The dependency cycle has two or more read-write dependencies.</remarks>
    G2,
}
