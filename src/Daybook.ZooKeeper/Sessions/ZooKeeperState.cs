namespace Daybook.ZooKeeper;

/// <summary>The state of a ZooKeeper session.</summary>
public enum ZooKeeperState
{
    /// <summary>The session is not established yet.</summary>
    Connecting,

    /// <summary>Connected to a server that takes writes.</summary>
    Connected,

    /// <summary>Connected to a server that serves only reads, because it cannot reach a majority of the ZooKeeper cluster.</summary>
    ConnectedReadOnly,

    /// <summary>The connection is lost, and requests wait until the client reconnects.</summary>
    /// <remarks>Work that depends on the session should pause until it reconnects.</remarks>
    Suspended,

    /// <summary>
    /// The session has expired: the server said so, or was unreachable for long enough. Its ephemeral nodes have been or will be deleted.
    /// </summary>
    Expired,

    /// <summary>The session has ended because authentication failed.</summary>
    AuthFailed,

    /// <summary>The application has closed the session.</summary>
    Closed,
}
