namespace Daybook.ZooKeeper;

/// <summary>The lifetime of a new node, and whether a sequence number is appended to its name.</summary>
public enum CreateMode
{
    /// <summary>The node exists until it is deleted.</summary>
    Persistent = 0,

    /// <summary>The node is deleted when the session of the client that created it ends.</summary>
    Ephemeral = 1,

    /// <summary>A persistent node whose name gets an increasing ten-digit sequence number appended.</summary>
    PersistentSequential = 2,

    /// <summary>The node gets a sequence number appended to its name, and is deleted when the session that created it ends.</summary>
    EphemeralSequential = 3,

    /// <summary>The server deletes the node some time after its last child is deleted.</summary>
    Container = 4,

    /// <summary>
    /// The server deletes the node when it has no children and has not changed within its time to live. Requires the server setting
    /// <c>zookeeper.extendedTypesEnabled</c>.
    /// </summary>
    PersistentWithTtl = 5,

    /// <summary>
    /// The node gets a sequence number appended to its name. It is deleted when it has no children and has not changed within its time to
    /// live.
    /// </summary>
    /// <remarks>It needs the same server setting as <see cref="PersistentWithTtl"/>.</remarks>
    PersistentSequentialWithTtl = 6,
}
