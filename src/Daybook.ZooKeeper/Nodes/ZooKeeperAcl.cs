namespace Daybook.ZooKeeper;

/// <summary>The permissions that an entry of an access control list grants.</summary>
[Flags]
public enum ZooKeeperPermissions
{
    /// <summary>No permissions.</summary>
    None = 0,

    /// <summary>Permission to read the node's data and list its children.</summary>
    Read = 1,

    /// <summary>Permission to change the node's data.</summary>
    Write = 2,

    /// <summary>Permission to create child nodes.</summary>
    Create = 4,

    /// <summary>Permission to delete child nodes.</summary>
    Delete = 8,

    /// <summary>Permission to change the node's access control list.</summary>
    Admin = 16,

    /// <summary>All permissions.</summary>
    All = 31,
}

/// <summary>An entry in a node's access control list (ACL), which grants permissions to a user or address.</summary>
/// <param name="Permissions">The permissions that this entry grants.</param>
/// <param name="Scheme">The authentication scheme: <c>world</c>, <c>auth</c>, <c>digest</c>, <c>ip</c>, <c>x509</c> or <c>sasl</c>.</param>
/// <param name="Id">
/// Who gets the permissions, such as a user name for the <c>sasl</c> scheme, an IP address for <c>ip</c>, or <c>anyone</c> for
/// <c>world</c>.
/// </param>
public sealed record ZooKeeperAcl(ZooKeeperPermissions Permissions, string Scheme, string Id)
{
    /// <summary>An access control list that grants everyone all permissions. It is the default for new nodes.</summary>
    public static IReadOnlyList<ZooKeeperAcl> Open { get; } = [new(ZooKeeperPermissions.All, "world", "anyone")];

    /// <summary>An access control list that grants everyone read permission.</summary>
    public static IReadOnlyList<ZooKeeperAcl> ReadOnly { get; } = [new(ZooKeeperPermissions.Read, "world", "anyone")];

    /// <summary>An access control list that grants all permissions to the user who creates the node, and none to others.</summary>
    /// <remarks>It covers each identity of the session, including the subject of its TLS client certificate.</remarks>
    public static IReadOnlyList<ZooKeeperAcl> Creator { get; } = [new(ZooKeeperPermissions.All, "auth", "")];

    /// <exception cref="ZooKeeperException"><see cref="ZooKeeperError.BadArguments"/>: an entry, or a part of one, is missing.</exception>
    internal static void Check(IReadOnlyList<ZooKeeperAcl> entries, string path)
    {
        if (entries.Any(entry => entry is null or { Scheme: null } or { Id: null }))
            throw ZooKeeperException.BadArgument($"The access list of '{path}' has an entry that is null or has a null scheme or identity.",
                path);
    }
}
