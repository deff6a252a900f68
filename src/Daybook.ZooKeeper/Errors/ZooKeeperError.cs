namespace Daybook.ZooKeeper;

/// <summary>ZooKeeper's error codes. The numeric values match <c>KeeperException.Code</c> in Apache ZooKeeper.</summary>
public enum ZooKeeperError
{
    /// <summary>No error.</summary>
    None = 0,

    /// <summary>An internal server error occurred.</summary>
    SystemError = -1,

    /// <summary>
    /// The operation was not attempted, because an earlier operation in the same atomic batch (<c>MultiAsync</c>) failed.
    /// </summary>
    RuntimeInconsistency = -2,

    /// <summary>The connection was lost before the response arrived. A write may still have taken effect.</summary>
    ConnectionLoss = -4,

    /// <summary>A request or response could not be serialized or parsed.</summary>
    MarshallingError = -5,

    /// <summary>The server does not support this operation, or has it disabled.</summary>
    Unimplemented = -6,

    /// <summary>The operation timed out. A write may still have taken effect.</summary>
    OperationTimeout = -7,

    /// <summary>The request has an invalid argument, such as a malformed path.</summary>
    BadArguments = -8,

    /// <summary>The node does not exist.</summary>
    NoNode = -101,

    /// <summary>The session lacks permission for the operation.</summary>
    NoAuth = -102,

    /// <summary>The node's version differs from the expected version.</summary>
    BadVersion = -103,

    /// <summary>An ephemeral node cannot have children.</summary>
    NoChildrenForEphemerals = -108,

    /// <summary>The node already exists.</summary>
    NodeExists = -110,

    /// <summary>The node cannot be deleted because it has children.</summary>
    NotEmpty = -111,

    /// <summary>The session has ended, and its ephemeral nodes have been or will be deleted. Create a new client.</summary>
    SessionExpired = -112,

    /// <summary>The access control list is invalid.</summary>
    InvalidAcl = -114,

    /// <summary>Authentication failed. The session can no longer be used.</summary>
    AuthFailed = -115,

    /// <summary>
    /// The request reached a server that no longer serves this session, because the client has reconnected to another one.
    /// </summary>
    SessionMoved = -118,

    /// <summary>A write was sent to a server that is in read-only mode.</summary>
    NotReadOnly = -119,

    /// <summary>An ephemeral node cannot be created in a local session, which is a session known to only one server.</summary>
    EphemeralOnLocalSession = -120,

    /// <summary>The server has no matching watch (a subscription to a node's changes).</summary>
    NoWatcher = -121,

    /// <summary>The server abandoned the request.</summary>
    RequestTimeout = -122,

    /// <summary>Dynamic reconfiguration of the ZooKeeper cluster is disabled.</summary>
    ReconfigDisabled = -123,

    /// <summary>The server requires SASL authentication.</summary>
    SaslAuthRequired = -124,

    /// <summary>The write would exceed a ZooKeeper quota on the number of nodes or bytes under a path.</summary>
    QuotaExceeded = -125,

    /// <summary>The server is busy and did not carry out the request.</summary>
    Throttled = -127,
}
