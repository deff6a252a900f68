using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Daybook.Scheduling;

namespace Daybook.ZooKeeper;

/// <summary>
/// A persistent watch on a node or a subtree. Enumerate it only once; unread events are buffered without limit. The enumeration throws with
/// <see cref="ZooKeeperError.SessionExpired"/> when the session ends, and completes normally when the watch is disposed.
/// </summary>
public sealed class NodeWatch : IAsyncEnumerable<WatchEvent>, IAsyncDisposable
{
    private readonly ConcurrentQueue<WatchEvent> _events = [];
    private readonly Signal _changed;
    private readonly Func<NodeWatch, ValueTask> _remove;
    private ZooKeeperException? _failure;
    private volatile bool _isOver;

    internal NodeWatch(string path, bool isRecursive, Scheduler scheduler, Func<NodeWatch, ValueTask> remove) =>
        (Path, IsRecursive, _changed, _remove) = (path, isRecursive, new Signal(scheduler), remove);

    /// <summary>The path of the watched node.</summary>
    public string Path { get; }

    /// <summary>Whether the node's descendants are also watched.</summary>
    public bool IsRecursive { get; }

    /// <summary>Reads the next buffered change event, if there is one, without waiting.</summary>
    /// <remarks>A change's event is available before any read that shows the change completes.</remarks>
    public bool TryRead([NotNullWhen(true)] out WatchEvent? change) => _events.TryDequeue(out change);

    /// <inheritdoc/>
    public IAsyncEnumerator<WatchEvent> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        ReadAllAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);

    /// <summary>Stops watching for changes. The watch is also removed from the server, if the server is reachable.</summary>
    public ValueTask DisposeAsync() => _remove(this);

    /// <summary>Set when the watch is disposed, or never came to be.</summary>
    internal bool IsRemoved { get; set; }

    internal void Notify(WatchEvent change)
    {
        _events.Enqueue(change);
        _changed.Raise();
    }

    internal void End(ZooKeeperException? why)
    {
        if (_isOver)
            return;
        (_failure, _isOver) = (why, true);
        _changed.Raise();
    }

    private async IAsyncEnumerable<WatchEvent> ReadAllAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await _changed.WaitForAsync(() => !_events.IsEmpty || _isOver, cancellationToken).ConfigureAwait(false);
            var isLast = _isOver;
            while (TryRead(out var change))
                yield return change;
            if (isLast && _failure is { } why)
                throw new ZooKeeperException(why.Error, Path, why.Message, inner: why);
            if (isLast)
                yield break;
        }
    }
}
