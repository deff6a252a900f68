namespace Daybook.ZooKeeper;

/// <summary>A node's metadata (ZooKeeper's <c>Stat</c>).</summary>
/// <param name="CreatedZxid">The transaction that created it: grows with every write to the cluster,
/// so it serves as a fencing token.</param>
/// <param name="ModifiedZxid">The transaction that last set its data.</param>
/// <param name="Created">When it was created, by the server's clock.</param>
/// <param name="Modified">When its data was last set, by the server's clock.</param>
/// <param name="Version">Counts the changes of its data, from 0.</param>
/// <param name="ChildVersion">Counts the changes of its list of children.</param>
/// <param name="AclVersion">Counts the changes of its access list.</param>
/// <param name="EphemeralOwner">The id of the session that owns an ephemeral node, or 0 for a persistent node.</param>
/// <param name="DataLength">Bytes of data.</param>
/// <param name="ChildCount">Number of children.</param>
/// <param name="ChildrenZxid">The transaction that last added or removed a child.</param>
public sealed record NodeStat(
    long CreatedZxid, long ModifiedZxid, DateTimeOffset Created, DateTimeOffset Modified, int Version, int ChildVersion, int AclVersion,
    long EphemeralOwner, int DataLength, int ChildCount, long ChildrenZxid);

/// <summary>A node's data and metadata.</summary>
/// <param name="Data">The node's data.</param>
/// <param name="Stat">The node's metadata at the time of the read.</param>
public sealed record NodeData(byte[] Data, NodeStat Stat);

/// <summary>A node's children and metadata.</summary>
/// <param name="Names">The children's names, without the parent's path, in no particular order.</param>
/// <param name="Stat">The parent's metadata.</param>
public sealed record NodeChildren(IReadOnlyList<string> Names, NodeStat Stat);

/// <summary>The result of creating a node.</summary>
/// <param name="Path">The node's path, including the sequence number of a sequential node.</param>
/// <param name="Stat">The node's metadata.</param>
public sealed record CreatedNode(string Path, NodeStat Stat);

/// <summary>A node's access control list and metadata.</summary>
/// <param name="Entries">The permissions of each identity.</param>
/// <param name="Stat">The node's metadata.</param>
public sealed record NodeAcl(IReadOnlyList<ZooKeeperAcl> Entries, NodeStat Stat);

/// <summary>An identity that the server associates with this session.</summary>
/// <param name="Scheme">The authentication scheme, such as <c>ip</c> or <c>digest</c>.</param>
/// <param name="User">The name under that scheme.</param>
public sealed record ZooKeeperIdentity(string Scheme, string User);
