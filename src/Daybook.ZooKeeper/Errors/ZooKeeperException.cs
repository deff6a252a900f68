namespace Daybook.ZooKeeper;

/// <summary>The exception thrown when a ZooKeeper operation fails.</summary>
public class ZooKeeperException : Exception
{
    /// <summary>Creates an exception with an error code and a message.</summary>
    /// <param name="error">The error code.</param>
    /// <param name="path">The affected node's path, without the chroot, or null if there is none.</param>
    /// <param name="message">The error message.</param>
    /// <param name="isOutcomeUnknown">Whether a write may have taken effect despite the error.</param>
    /// <param name="inner">The exception that caused this one.</param>
    public ZooKeeperException(ZooKeeperError error, string? path, string message, bool isOutcomeUnknown = false, Exception? inner = null)
        : base(message, inner) => (Error, Path, IsOutcomeUnknown) = (error, path, isOutcomeUnknown);

    /// <summary>The ZooKeeper error code.</summary>
    public ZooKeeperError Error { get; }

    /// <summary>The affected node's path, relative to any root path in the connection string, or null if there is none.</summary>
    public string? Path { get; }

    /// <summary>Whether the request was sent but got no response, so a write may have taken effect.</summary>
    /// <remarks>Read the node and compare its contents to find out.</remarks>
    public bool IsOutcomeUnknown { get; }

    /// <summary>True when the same request may succeed later in the same session.</summary>
    public bool IsTransient => Error is ZooKeeperError.ConnectionLoss or ZooKeeperError.OperationTimeout or ZooKeeperError.RequestTimeout
        or ZooKeeperError.Throttled or ZooKeeperError.NotReadOnly or ZooKeeperError.SessionMoved;

    internal static ZooKeeperException Answered(ZooKeeperError error, string operation, string? path) =>
        new(error, path, $"{operation}{(path is null ? "" : $" of '{path}'")} failed with {error}{Hint(error)}.",
            error is ZooKeeperError.RequestTimeout);

    private static string Hint(ZooKeeperError error) => error switch
    {
        ZooKeeperError.Unimplemented => ": the server is too old for this operation, or has it disabled",
        ZooKeeperError.SaslAuthRequired => ": the server requires authentication (option Credentials)",
        _ => "",
    };

    internal static ZooKeeperException BadArgument(string message, string? path = null) => new(ZooKeeperError.BadArguments, path, message);
}
