namespace Daybook;

/// <summary>Specifies which partitions a book searches to detect that a command id was already used.</summary>
public enum CommandIdScope
{
    /// <summary>Searches all partitions only for the commands that are likely to need it, which is faster with several owners.</summary>
    /// <remarks>
    /// Searches the whole book if one process owns all partitions. With several owners (silos or spread replicas), it does so for commands
    /// that can create an aggregate or that a <c>MapCommand</c> route or a reaction builds. For other commands, it searches the first
    /// aggregate's partition, so a retry for another aggregate can take effect again.
    /// </remarks>
    Automatic,

    /// <summary>Searches all partitions for a duplicate of every command's id. This is the default.</summary>
    /// <remarks>
    /// On silos and spread replicas, each command then also writes to one other partition, and waits for that.
    /// </remarks>
    Book,

    /// <summary>Searches for a duplicate command id only in the partition of the command's first aggregate.</summary>
    /// <remarks>A retry for another aggregate can take effect again.</remarks>
    Partition,
}
