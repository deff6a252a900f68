namespace Daybook.ZooKeeper.Recipes;

/// <summary>
/// Keeps an ephemeral ZooKeeper node (one that is deleted when its session ends) available by recreating it, with its latest data, in each
/// new session. The node does not exist between sessions.
/// </summary>
/// <remarks>
/// If another session, such as that of an earlier run of this process, has a node at the path, this class waits for it to expire.
/// If the node is deleted, it is recreated.
/// </remarks>
public sealed class PersistentNode : IAsyncDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);
    private readonly SessionKeeper _sessions;
    private readonly SessionWork _keeping;
    private volatile Update _wanted;
    private volatile Update? _done;
    private volatile ZooKeeperClient? _client;
    private volatile ZooKeeperClient? _owner;

    private PersistentNode(SessionKeeper sessions, string path, ReadOnlyMemory<byte> data) =>
        (_sessions, Path, _wanted, _keeping) = (sessions, path, new Update(data, 1), new SessionWork(sessions, KeepAsync));

    /// <summary>The node's path.</summary>
    public string Path { get; }

    /// <summary>Whether the node currently exists, as far as this client knows.</summary>
    /// <remarks>It is true once the node has been created, until its session is known to have ended.</remarks>
    public bool IsRegistered => _owner is { Ended.IsCancellationRequested: false };

    /// <summary>Creates an ephemeral node, and recreates it whenever it is lost, until the returned object is disposed.</summary>
    /// <param name="sessions">The provider of the sessions that own the node.</param>
    /// <param name="path">The node's path. Missing parents are created.</param>
    /// <param name="data">Its data.</param>
    /// <param name="cancellationToken">Stops waiting; nothing is left behind.</param>
    /// <returns>The node, once it has first been created.</returns>
    /// <exception cref="ZooKeeperException">
    /// A non-ephemeral node exists at the path (<see cref="ZooKeeperError.NodeExists"/>), or the session lacks permission.
    /// </exception>
    public static async Task<PersistentNode> StartAsync(
        SessionKeeper sessions, string path, ReadOnlyMemory<byte> data = default, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(sessions);
        Wire.PathRules.Check(path);
        var node = new PersistentNode(sessions, path, data.ToArray());
        node._keeping.Begin();
        try
        {
            await node.DoneAsync(node._wanted, cancellationToken).ConfigureAwait(false);
            return node;
        }
        catch
        {
            await node.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Sets the node's data for this session and later ones. If calls are concurrent, the last one wins.</summary>
    /// <returns>A task that completes when the node has this data or newer data. The write is retried if its response is lost.</returns>
    /// <exception cref="OperationCanceledException">
    /// The wait was cancelled. The data is still written when a session is available.
    /// </exception>
    public Task UpdateAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_keeping.IsStopped, this);
        Update before, update;
        do
        {
            before = _wanted;
            update = new Update(data.ToArray(), before.Number + 1);
        }
        while (Interlocked.CompareExchange(ref _wanted, update, before) != before);
        _keeping.Progressed();
        return DoneAsync(update, cancellationToken);
    }

    /// <summary>Tries to delete the node. If the server is not reachable within 2 s, the node is deleted when the session ends.</summary>
    public async ValueTask DisposeAsync()
    {
        await _keeping.DisposeAsync().ConfigureAwait(false);
        if (Interlocked.Exchange(ref _client, null) is { } client) // if removing it fails, the node ends with the session
            await Task.WhenAny(RemoveAsync(client).IgnoringAsync(), Task.Delay(s_patience, _sessions.Options.Time)).ConfigureAwait(false);
    }

    private async Task DoneAsync(Update update, CancellationToken cancellationToken) => ObjectDisposedException.ThrowIf(
        !await _keeping.WaitForAsync(() => _done?.Number >= update.Number, cancellationToken).ConfigureAwait(false), this);

    private async Task KeepAsync(ZooKeeperClient client, CancellationToken stop)
    {
        _client = client;
        try
        {
            while (true)
            {
                var update = _wanted;
                if (await PutAsync(client, update.Data, stop).ConfigureAwait(false) is not { } gone)
                    continue;
                (_owner, _done) = (client, update);
                _keeping.Progressed();
                await NewsAsync(update, gone, stop).ConfigureAwait(false);
            }
        }
        finally
        {
            _owner = null;
        }
    }

    /// <summary>Waits until something else is wanted, or the node has changed.</summary>
    private async Task NewsAsync(Update done, Task gone, CancellationToken stop)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var wanted = _keeping.WaitForAsync(() => _wanted != done, waiting.Token);
        var first = await Task.WhenAny(wanted, gone).ConfigureAwait(false);
        await _sessions.Options.Scheduler.CancelAsync(waiting).ConfigureAwait(false);
        await first.ConfigureAwait(false);
    }

    /// <summary>Has the node there with the data, owned by this session.</summary>
    /// <returns>The news of its change; null when another's node was waited for.</returns>
    private async Task<Task<WatchEvent>?> PutAsync(ZooKeeperClient client, ReadOnlyMemory<byte> data, CancellationToken stop)
    {
        var found = await client.ExistsAndWatchAsync(Path, stop).ConfigureAwait(false);
        if (found.Value is null)
        {
            await CreateAsync(client, data, stop).ConfigureAwait(false);
            return null;
        }
        if (found.Value.EphemeralOwner == 0)
            throw new ZooKeeperException(ZooKeeperError.NodeExists, Path,
                $"The node '{Path}' exists and is not ephemeral; it cannot be owned by a session.");
        if (found.Value.EphemeralOwner != client.SessionId)
        {
            await found.Changed.WaitAsync(stop).ConfigureAwait(false);
            return null;
        }
        return await SetAsync(client, data, stop).ConfigureAwait(false) ? found.Changed : null;
    }

    /// <returns>True when the data were as wanted already.</returns>
    private async Task<bool> SetAsync(ZooKeeperClient client, ReadOnlyMemory<byte> data, CancellationToken stop)
    {
        try
        {
            var there = await client.GetAsync(Path, stop).ConfigureAwait(false);
            if (there.Data.AsSpan().SequenceEqual(data.Span))
                return true;
            await client.SetAsync(Path, data, there.Stat.Version, stop).ConfigureAwait(false);
        }
        catch (ZooKeeperException e) when (e.Error is ZooKeeperError.NoNode or ZooKeeperError.BadVersion)
        {
            // Changed by others since it was looked at: looked at again.
        }
        return false;
    }

    private async Task CreateAsync(ZooKeeperClient client, ReadOnlyMemory<byte> data, CancellationToken stop)
    {
        try
        {
            await client.CreateAsync(Path, data, CreateMode.Ephemeral, cancellationToken: stop).ConfigureAwait(false);
        }
        catch (ZooKeeperException e) when (e.Error == ZooKeeperError.NoNode)
        {
            await client.EnsureAsync(RecipeCalls.Parent(Path), CreateMode.Persistent, stop).ConfigureAwait(false);
        }
        catch (ZooKeeperException e) when (e.Error == ZooKeeperError.NodeExists)
        {
            // By ourselves, the time before, or by another: looked at again.
        }
    }

    private async Task RemoveAsync(ZooKeeperClient client)
    {
        var stat = await client.AskAsync(() => client.ExistsAsync(Path), CancellationToken.None).ConfigureAwait(false);
        if (stat?.EphemeralOwner == client.SessionId)
            await client.RemoveAsync(Path).ConfigureAwait(false);
    }

    /// <summary>Data that the node should have; a higher number is a later wish.</summary>
    private sealed record Update(ReadOnlyMemory<byte> Data, long Number);
}
