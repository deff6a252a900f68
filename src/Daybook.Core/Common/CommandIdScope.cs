namespace Daybook;

/// <summary>Specifies where a book looks for an earlier use of a command's id before it decides the command.</summary>
public enum CommandIdScope
{
    /// <summary>
    /// Searches the whole book if one process owns all partitions. With several owners (silos or spread replicas), it does so for commands
    /// that can create an aggregate or that a <c>MapCommand</c> route or a reaction builds. For other commands, it searches the first
    /// aggregate's partition.
    /// </summary>
    Automatic,

    /// <summary>
    /// Searches the whole book for every command. On silos and spread replicas, each command then takes one more round trip, and waits
    /// while any partition has no owner.
    /// </summary>
    Book,

    /// <summary>
    /// Searches only the partition of the command's first aggregate. A retry for another aggregate can take effect again.
    /// </summary>
    Partition,
}
