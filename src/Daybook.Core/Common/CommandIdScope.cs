namespace Daybook;

/// <summary>Specifies where a book looks for an earlier use of a command's id before it decides the command.</summary>
public enum CommandIdScope
{
    /// <summary>
    /// In the whole book if one process owns it. On silos and spread replicas, in the whole book for commands that can create an
    /// aggregate and those that a <c>MapCommand</c> route or a reaction builds, and in the first aggregate's partition for all others.
    /// </summary>
    Automatic,

    /// <summary>In the whole book, for every command. On silos and spread replicas, each command then takes one more round trip, and
    /// waits while any partition has no owner.</summary>
    Book,

    /// <summary>Only in the partition of the command's first aggregate. A retry that names another aggregate can take effect
    /// again.</summary>
    Partition,
}
