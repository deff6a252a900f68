using Daybook.ZooKeeper.Watches;

namespace Daybook.ZooKeeper;

/// <summary>The kind of change that ZooKeeper reports to a client that is watching a node.</summary>
public enum WatchEventType
{
    /// <summary>The node was created.</summary>
    Created = 1,

    /// <summary>The node was deleted.</summary>
    Deleted = 2,

    /// <summary>The node's data was written, possibly with the same value as before.</summary>
    DataChanged = 3,

    /// <summary>A child of the node was added or removed.</summary>
    /// <remarks>A recursive watch reports the child's creation or deletion instead.</remarks>
    ChildrenChanged = 4,

    /// <summary>The client has reconnected and may have missed changes, so read the watched nodes again.</summary>
    /// <remarks>The session is the same, but changes during the disconnection are not reported.</remarks>
    Resync = 100,
}

/// <summary>A notification that a watched ZooKeeper node has changed, or may have changed while the client was disconnected.</summary>
/// <param name="Type">The kind of change, such as the node being created or deleted.</param>
/// <param name="Path">
/// The path of the changed node. If the notification reports a reconnection instead, this is the path being watched.
/// </param>
public sealed record WatchEvent(WatchEventType Type, string Path);

/// <summary>The result of a read, with a task that completes when the value next changes.</summary>
public sealed record Watched<T>
{
    private readonly OneShotWatch _watch;

    internal Watched(T value, OneShotWatch watch)
    {
        Value = value;
        _watch = watch;
    }

    /// <summary>The value that was read.</summary>
    public T Value { get; init; }

    /// <summary>
    /// A task that completes at the first change after the read, including a change made while the client was disconnected. It fails with
    /// <see cref="ZooKeeperError.SessionExpired"/> when the session ends.
    /// </summary>
    public Task<WatchEvent> Changed => _watch.Changed;
}
