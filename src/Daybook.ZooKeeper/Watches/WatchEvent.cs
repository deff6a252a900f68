using Daybook.ZooKeeper.Watches;

namespace Daybook.ZooKeeper;

/// <summary>The kind of change that a watch reports.</summary>
public enum WatchEventType
{
    /// <summary>The node was created.</summary>
    Created = 1,

    /// <summary>The node was deleted.</summary>
    Deleted = 2,

    /// <summary>The node's data were set.</summary>
    DataChanged = 3,

    /// <summary>A child of the node was added or removed.</summary>
    /// <remarks>A recursive watch reports the child's creation or deletion instead.</remarks>
    ChildrenChanged = 4,

    /// <summary>The client has reconnected and may have missed changes, so read the watched nodes again.</summary>
    /// <remarks>The session is the same, but changes during the disconnection are not reported (invariant C3).</remarks>
    Resync = 100,
}

/// <summary>A change to a node.</summary>
/// <param name="Type">The kind of change, such as the node being created or deleted.</param>
/// <param name="Path">The path of the changed node. For <see cref="WatchEventType.Resync"/>, it is the watched path.</param>
public sealed record WatchEvent(WatchEventType Type, string Path);

/// <summary>The result of a read, with a task that completes when the value next changes.</summary>
public sealed partial record Watched<T>
{
    private readonly OneShotWatch? _watch;
    private readonly Task<WatchEvent>? _given;

    internal Watched(T value, OneShotWatch watch) => (Value, _watch) = (value, watch);

    /// <summary>The value that was read.</summary>
    public T Value { get; init; }

    /// <summary>
    /// A task that completes at the first change after the read, including a change made while the client was disconnected. It fails with
    /// <see cref="ZooKeeperError.SessionExpired"/> when the session ends.
    /// </summary>
    public Task<WatchEvent> Changed { get => _watch?.Changed ?? _given!; init => (_watch, _given) = (null, value); }
}
