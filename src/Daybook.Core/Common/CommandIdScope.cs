namespace Daybook;

/// <summary>Specifies which partitions a book searches to detect that a command id was already used.</summary>
public enum CommandIdScope
{
    /// <summary>
    /// Daybook chooses which partitions to search for a duplicate command id, depending on the deployment and the command.
    /// </summary>
    /// <remarks>
    /// Searches the whole book if one process owns all partitions. With several owners (silos or spread replicas), it does so for commands
    /// that can create an aggregate or that a <c>MapCommand</c> route or a reaction builds. For other commands, it searches the first
    /// aggregate's partition.
    /// </remarks>
    Automatic,

    /// <summary>Searches all partitions for a duplicate of every command's id.</summary>
    /// <remarks>
    /// On silos and spread replicas, each command then also writes to one other partition, and waits for that.
    /// </remarks>
    Book,

    /// <summary>Searches for a duplicate command id only in the partition of the command's first aggregate.</summary>
    /// <remarks>A retry for another aggregate can take effect again.</remarks>
    Partition,
}
