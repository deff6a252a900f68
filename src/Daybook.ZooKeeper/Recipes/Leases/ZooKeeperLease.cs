using Daybook.Coordination;

namespace Daybook.ZooKeeper.Recipes;

/// <summary>An exclusive lock that is held until it is disposed or its ZooKeeper session ends.</summary>
/// <remarks>
/// <para>It consists of ephemeral nodes at the head of a queue, and an epoch that only the holder can raise.</para>
/// <para>Two leases with the same name are never valid at once, each by its own clock, provided that sessions end only by expiry or are
/// closed by their own client. A process can be paused between checking <see cref="IsValid"/> and acting, so include
/// <see cref="Epoch"/> in every write as a fencing token. For writes to ZooKeeper itself, use <see cref="Guard"/>.</para>
/// </remarks>
public sealed class ZooKeeperLease : ILease
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);
    private readonly ZooKeeperClient _client;
    private readonly IReadOnlyList<string> _nodes;
    private readonly CancellationTokenSource _lost = new();
    private long _checkedConnection;
    private int _released;

    internal ZooKeeperLease(string name, ZooKeeperClient client, IReadOnlyList<string> nodes, string record, RaisedEpoch raised,
        long connection)
    {
        (Name, Epoch, _client, _nodes, _checkedConnection) = (name, raised.Epoch, client, nodes, connection);
        Guard = [new ZooKeeperOperation.Require(nodes[^1]), new ZooKeeperOperation.Require(record, raised.Version)];
        Lost = _lost.Token;
        _ = CheckConnectionsAsync();
        foreach (var node in nodes)
            _ = WatchAsync(node);
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public Epoch Epoch { get; }

    /// <inheritdoc/>
    public CancellationToken Lost { get; }

    /// <summary>
    /// Checks that make a ZooKeeper transaction fail if this lock is no longer held. Pass them to <c>MultiAsync</c>, ahead of your writes.
    /// </summary>
    /// <remarks>They require that the lease's <c>lock-</c> node exists and that its epoch record is unchanged.</remarks>
    public IReadOnlyList<ZooKeeperOperation> Guard { get; }

    /// <summary>
    /// Whether this process is certain that it still holds the lease. It is false while the client is disconnected from ZooKeeper.
    /// </summary>
    /// <remarks>
    /// The session must be connected and certainly alive, measured from when the last answered request was sent. The node,
    /// owner and epoch must have been verified on the current connection. The value can become true again after a reconnect,
    /// until <see cref="Lost"/> is cancelled.
    /// </remarks>
    // The state is read before the count of connections: a new connection is counted before the state shows it.
    public bool IsValid => !_lost.IsCancellationRequested
        && _client.State == ZooKeeperState.Connected
        && _client.Connections == Volatile.Read(ref _checkedConnection)
        && _client.IsSurelyAlive;

    internal ZooKeeperClient Client => _client;

    /// <summary>The node by which the holder is known.</summary>
    internal string Node => _nodes[^1];

    /// <summary>Releases the lease, waiting at most 2 seconds for the server.</summary>
    /// <remarks>
    /// It is invalid immediately; its nodes are deleted if the server can be reached, and end with the session otherwise.
    /// </remarks>
    public async ValueTask DisposeAsync()
    {
        Lose();
        if (Interlocked.Exchange(ref _released, 1) != 0)
            return;
        var removing = RemoveTogetherAsync().IgnoringAsync(); // if it fails, the nodes end with the session
        await Task.WhenAny(removing, Task.Delay(s_patience, _client.Options.Time)).ConfigureAwait(false);
    }

    private void Lose() => _client.Options.Scheduler.CancelAsync(_lost);

    private async Task RemoveTogetherAsync()
    {
        try
        {
            await _client.MultiAsync([.. _nodes.Select(node => new ZooKeeperOperation.Delete(node))]).ConfigureAwait(false);
        }
        catch (ZooKeeperException)
        {
            // Some are gone already, or the answer was lost. In queue order: a waiter watches the last of them.
            await Task.WhenAll(_nodes.Select(_client.RemoveAsync)).ConfigureAwait(false);
        }
    }

    /// <summary>Looks at the lease once on each connection but that on which it was had, and loses it with the session.</summary>
    private async Task CheckConnectionsAsync()
    {
        try
        {
            await foreach (var state in _client.StatesAsync(Lost).ConfigureAwait(false))
            {
                if (state != ZooKeeperState.Connected || _client.Connections == Volatile.Read(ref _checkedConnection))
                    continue;
                if (!await CheckAsync().ConfigureAwait(false))
                    break;
            }
        }
        catch (Exception e) when (e is ZooKeeperException or OperationCanceledException)
        {
            // Over, or nothing more to be learnt.
        }
        Lose();
    }

    // A multi is decided by the ensemble, not by the one server that we are connected to.
    private async Task<bool> CheckAsync()
    {
        var connection = _client.Connections;
        try
        {
            await _client.AskAsync(() => _client.MultiAsync(Guard, Lost), Lost).ConfigureAwait(false);
            if (!IsOurs(await _client.AskAsync(() => _client.ExistsAsync(_nodes[^1], Lost), Lost).ConfigureAwait(false)))
                return false;
        }
        catch (ZooKeeperMultiException)
        {
            return false;
        }
        Volatile.Write(ref _checkedConnection, connection);
        return true;
    }

    private async Task WatchAsync(string node)
    {
        try
        {
            while (true)
            {
                var watched = await _client.AskAsync(() => _client.ExistsAndWatchAsync(node, Lost), Lost).ConfigureAwait(false);
                if (!IsOurs(watched.Value))
                    break;
                await watched.Changed.WaitAsync(Lost).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is ZooKeeperException or OperationCanceledException)
        {
            // Over, or nothing more to be learnt.
        }
        Lose();
    }

    private bool IsOurs(NodeStat? stat) => stat?.EphemeralOwner == _client.SessionId;
}
