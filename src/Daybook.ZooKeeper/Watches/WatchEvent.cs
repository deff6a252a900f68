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

    /// <summary>The node got or lost a child. Not reported by a recursive watch, which sees the child itself.</summary>
    ChildrenChanged = 4,

    /// <summary>
    /// The client has reconnected within the same session. Changes during the disconnection are not reported, so read the watched nodes
    /// again (invariant C3).
    /// </summary>
    Resync = 100,
}

/// <summary>A change to a node.</summary>
/// <param name="Type">What happened.</param>
/// <param name="Path">The node; for <see cref="WatchEventType.Resync"/> the node that is watched.</param>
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
