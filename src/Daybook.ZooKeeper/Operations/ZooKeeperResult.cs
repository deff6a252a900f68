namespace Daybook.ZooKeeper;

/// <summary>The result of one operation in a batch sent with <c>MultiAsync</c> or <c>MultiReadAsync</c>.</summary>
/// <param name="Error">The error code, or <see cref="ZooKeeperError.None"/> on success.</param>
public sealed record ZooKeeperResult(ZooKeeperError Error)
{
    /// <summary>
    /// The path of the node that a create operation made, including any sequence number that the server appended. Null for other
    /// operations.
    /// </summary>
    public string? CreatedPath { get; init; }

    /// <summary>The node's metadata after a set or create operation; null for other operations.</summary>
    /// <remarks>It is also null after a create if the server does not return it, as in ZooKeeper 3.8.</remarks>
    public NodeStat? Stat { get; init; }

    /// <summary>The node's data, if the operation was a request to read it; otherwise null.</summary>
    public NodeData? Data { get; init; }

    /// <summary>The names of the node's children, if the operation was a request to list them; otherwise null.</summary>
    public IReadOnlyList<string>? Children { get; init; }
}
