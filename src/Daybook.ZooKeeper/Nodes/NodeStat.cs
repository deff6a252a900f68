namespace Daybook.ZooKeeper;

/// <summary>A node's metadata (ZooKeeper's <c>Stat</c>).</summary>
/// <remarks>Transaction ids grow with every write to the cluster, so <c>CreatedZxid</c> can serve as a fencing token.</remarks>
/// <param name="CreatedZxid">The id (zxid) of the transaction that created the node.</param>
/// <param name="ModifiedZxid">The id (zxid) of the transaction that last set the node's data.</param>
/// <param name="Created">When the node was created, by the server's clock.</param>
/// <param name="Modified">When the node's data was last set, by the server's clock.</param>
/// <param name="Version">The number of changes to the node's data, starting at 0.</param>
/// <param name="ChildVersion">The number of changes to the node's list of children.</param>
/// <param name="AclVersion">The number of changes to the node's access control list.</param>
/// <param name="EphemeralOwner">The id of the session that owns an ephemeral node, or 0 for a persistent node.</param>
/// <param name="DataLength">The size of the node's data, in bytes.</param>
/// <param name="ChildCount">The number of children that the node has.</param>
/// <param name="ChildrenZxid">The id (zxid) of the transaction that last added or removed a child of the node.</param>
public sealed record NodeStat(
    long CreatedZxid, long ModifiedZxid, DateTimeOffset Created, DateTimeOffset Modified, int Version, int ChildVersion, int AclVersion,
    long EphemeralOwner, int DataLength, int ChildCount, long ChildrenZxid);

/// <summary>A node's data and metadata.</summary>
/// <param name="Data">The node's data.</param>
/// <param name="Stat">The node's metadata at the time of the read.</param>
public sealed record NodeData(byte[] Data, NodeStat Stat);

/// <summary>A node's children and metadata.</summary>
/// <param name="Names">The children's names, without the parent's path, in no particular order.</param>
/// <param name="Stat">The metadata, such as versions and timestamps, of the ZooKeeper node whose children were listed.</param>
public sealed record NodeChildren(IReadOnlyList<string> Names, NodeStat Stat);

/// <summary>The result of creating a node.</summary>
/// <param name="Path">The node's path, including the sequence number of a sequential node.</param>
/// <param name="Stat">The node's metadata.</param>
public sealed record CreatedNode(string Path, NodeStat Stat);

/// <summary>A node's access control list and metadata.</summary>
/// <param name="Entries">The entries of the node's access control list. Each grants permissions to a user or address.</param>
/// <param name="Stat">The node's metadata.</param>
public sealed record NodeAcl(IReadOnlyList<ZooKeeperAcl> Entries, NodeStat Stat);

/// <summary>A user name or IP address that the ZooKeeper server has authenticated this client as.</summary>
/// <param name="Scheme">The authentication scheme, such as <c>ip</c> or <c>digest</c>.</param>
/// <param name="User">The name that the session is authenticated as, such as a user name or an IP address.</param>
public sealed record ZooKeeperIdentity(string Scheme, string User);
