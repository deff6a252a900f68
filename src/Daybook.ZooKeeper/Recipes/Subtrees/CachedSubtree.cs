using System.Runtime.CompilerServices;

namespace Daybook.ZooKeeper.Recipes;

/// <summary>An in-memory cache of a ZooKeeper node and its descendants, kept up to date by a recursive watch.</summary>
/// <remarks>
/// <para>It is reloaded after a lost connection or session, because the watch misses changes during that time.</para>
/// <para>The cache lags the server by one or two round trips, and by more while disconnected (see <see cref="IsCurrent"/>). Base decisions
/// on conditional writes, not on the cache.</para>
/// </remarks>
public sealed class CachedSubtree : IAsyncDisposable
{
    private readonly SessionWork _keeping;
    private volatile SubtreeSnapshot _current = SubtreeSnapshot.Empty;
    private volatile ReadOn? _readOn;

    private CachedSubtree(SessionKeeper sessions, string path) => (Path, _keeping) = (path, new SessionWork(sessions, KeepAsync));

    /// <summary>The path of the subtree's root.</summary>
    public string Path { get; }

    /// <summary>The latest cached snapshot of the subtree.</summary>
    public SubtreeSnapshot Current => _current;

    /// <summary>
    /// Whether the client is connected and has loaded the whole subtree on this connection, so that the cache lags only by network latency.
    /// </summary>
    public bool IsCurrent => _readOn is { } on && on.Client.State == ZooKeeperState.Connected && on.Client.Connections == on.Connection;

    /// <summary>Loads a node and its descendants into a cache, which stays up to date until it is disposed.</summary>
    /// <param name="sessions">The provider of the sessions that watch the subtree.</param>
    /// <param name="path">The path of the subtree's root. The node need not exist.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ZooKeeperException">
    /// The session lacks permission to read it, or the server does not know recursive watches (before 3.6).
    /// </exception>
    public static async Task<CachedSubtree> OpenAsync(SessionKeeper sessions, string path, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(sessions);
        Wire.PathRules.Check(path);
        var tree = new CachedSubtree(sessions, path);
        tree._keeping.Begin();
        try
        {
            ObjectDisposedException.ThrowIf(
                !await tree._keeping.WaitForAsync(() => tree._readOn is not null, cancellationToken).ConfigureAwait(false), sessions);
            return tree;
        }
        catch
        {
            await tree.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Streams the current snapshot and later ones, until the cache is disposed. A slow reader skips intermediate snapshots.
    /// </summary>
    /// <param name="cancellationToken">Stops the enumeration.</param>
    /// <exception cref="ZooKeeperException">The session lacks permission to read it any more.</exception>
    public async IAsyncEnumerable<SubtreeSnapshot> SnapshotsAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        SubtreeSnapshot? last = null;
        while (await _keeping.WaitForAsync(() => _current != last, cancellationToken).ConfigureAwait(false))
            yield return last = _current;
    }

    /// <summary>
    /// Streams batches of changes until the cache is disposed. The first batch contains all existing nodes. Several changes to a node
    /// between two batches are merged into one, with the state before and after.
    /// </summary>
    /// <param name="cancellationToken">Stops the enumeration.</param>
    /// <exception cref="ZooKeeperException">The session lacks permission to read it any more.</exception>
    public async IAsyncEnumerable<IReadOnlyList<SubtreeChange>> ChangesAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var before = SubtreeSnapshot.Empty;
        await foreach (var snapshot in SnapshotsAsync(cancellationToken).ConfigureAwait(false))
        {
            if (snapshot.ChangesSince(before) is { Count: > 0 } changes)
                yield return changes;
            before = snapshot;
        }
    }

    /// <summary>Stops watching ZooKeeper for changes, so the cache is no longer updated.</summary>
    public ValueTask DisposeAsync() => _keeping.DisposeAsync();

    private async Task KeepAsync(ZooKeeperClient client, CancellationToken stop)
    {
        try
        {
            await using var watch = await client.WatchAsync(Path, recursive: true, stop).ConfigureAwait(false);
            var reader = new SubtreeReader(client, Path, stop);
            await ReadAllAsync(client, reader).ConfigureAwait(false);
            await foreach (var first in watch.WithCancellation(stop).ConfigureAwait(false))
            {
                var changed = new HashSet<string>(StringComparer.Ordinal);
                var isResync = false;
                for (WatchEvent? change = first; change is not null; change = watch.TryRead(out var next) ? next : null)
                {
                    isResync |= change.Type == WatchEventType.Resync;
                    changed.Add(change.Path);
                }
                if (isResync)
                    await ReadAllAsync(client, reader).ConfigureAwait(false);
                else
                    Publish(await reader.ReadAgainAsync(Current, changed).ConfigureAwait(false));
            }
        }
        finally
        {
            _readOn = null;
        }
    }

    private async Task ReadAllAsync(ZooKeeperClient client, SubtreeReader reader)
    {
        var connection = client.Connections;
        Publish(await reader.ReadAllAsync().ConfigureAwait(false));
        _readOn = new ReadOn(client, connection);
        _keeping.Progressed();
    }

    private void Publish(SubtreeSnapshot snapshot)
    {
        if (snapshot.IsSameAs(_current))
            return;
        _current = snapshot;
        _keeping.Progressed();
    }

    private sealed record ReadOn(ZooKeeperClient Client, long Connection);
}
