using Daybook.Coordination;
using Daybook.Scheduling;
using Daybook.ZooKeeper.Recipes;

namespace Daybook.ZooKeeper.Coordination;

/// <summary>
/// Both sides of revocation. A challenger makes the version of the holder's node odd, and the holder responds by making it even again.
/// The holder watches that node, and a server reports a change before it answers a later write. So every write of the session renews all
/// its leases whose watches have not fired.
/// </summary>
internal sealed class RevocableLeases(ZooKeeperLeases leases)
{
    private readonly Lock _lock = new();
    private Task _renewing = Task.CompletedTask;

    public async Task<ILease> AcquireAsync(string name, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken)
    {
        var held = await leases.QueueForAsync(name, payload, default, isRevocable: true, cancellationToken).ConfigureAwait(false);
        var lease = new Lease(held, this);
        _ = lease.RespondAsync();
        return lease;
    }

    /// <returns>False if the holder keeps the lease.</returns>
    public async Task<bool> RevokeAsync(ZooKeeperClient client, string name, CancellationToken cancellationToken)
    {
        var line = leases.LineOf(name);
        var listed = await client.AskFreshAsync(line, () => client.ChildrenAsync(line, cancellationToken), cancellationToken)
            .OrNullAsync().ConfigureAwait(false);
        if (LeaseQueue.InOrder(listed?.Names ?? []) is not [var first, ..] queue)
            return true;
        if (!LeaseQueue.MayRevoke(first))
            return false;
        var holder = LeaseQueue.AttemptOf(first);
        string[] nodes = [.. queue.Where(each => LeaseQueue.AttemptOf(each) == holder).Select(each => $"{line}/{each}")];
        try
        {
            return await ChallengeAsync(client, nodes, cancellationToken).ConfigureAwait(false);
        }
        catch (ZooKeeperException e) when (e.Error is ZooKeeperError.NoNode or ZooKeeperError.BadVersion)
        {
            return e.Error == ZooKeeperError.NoNode;
        }
    }

    /// <summary>Challengers share a challenge that is pending, but each waits the whole time by its own clock.</summary>
    private static async Task<bool> ChallengeAsync(ZooKeeperClient client, string[] nodes, CancellationToken cancellationToken)
    {
        var node = nodes[^1];
        var found = await client.AskAsync(() => client.GetAsync(node, cancellationToken), cancellationToken).ConfigureAwait(false);
        var challenge = found.Stat.Version | 1;
        if (found.Stat.Version != challenge)
            await TouchAsync(client, node, found, cancellationToken).ConfigureAwait(false);
        var watched = await client.AskAsync(() => client.GetAndWatchAsync(node, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        if (watched.Value.Stat.Version != challenge)
            return false;
        var lapse = client.Options.Scheduler.DelayAsync(ReadLease.Duration, client.Options.Time, cancellationToken);
        if (await Task.WhenAny(lapse, watched.Changed).ConfigureAwait(false) != lapse)
            return (await watched.Changed.ConfigureAwait(false)).Type == WatchEventType.Deleted;
        await lapse.ConfigureAwait(false);
        var removals = Array.ConvertAll(nodes, each => new ZooKeeperOperation.Delete(each, each == node ? challenge : -1));
        await client.AskAsync(() => client.MultiAsync(removals, cancellationToken), cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>Raises the version of a node by one, unless somebody already has.</summary>
    private static Task<bool> TouchAsync(ZooKeeperClient client, string node, NodeData found, CancellationToken cancellationToken) =>
        client.AskAsync(
            () => client.SetAsync(node, found.Data, found.Stat.Version, cancellationToken).IgnoringAsync(ZooKeeperError.BadVersion),
            cancellationToken);

    /// <summary>The ensemble decides a multi, even one that changes nothing. A read could come from a server that is cut off.</summary>
    private Task RenewAsync(ZooKeeperLease held)
    {
        lock (_lock)
        {
            if (_renewing.IsCompleted)
                _renewing = held.Client.MultiAsync([new ZooKeeperOperation.Require(held.Node)], held.Lost);
            return _renewing;
        }
    }

    private sealed class Lease(ZooKeeperLease held, RevocableLeases all) : ReadLease(held, Duration, held.Client.Options.Time)
    {
        private readonly ZooKeeperLease _held = held;
        private readonly Signal _changed = new(held.Client.Options.Scheduler);

        /// <summary>The last read of the node that found no challenge.</summary>
        private volatile Watched<NodeData>? _unchallenged;

        /// <summary>The time is read first: the watch fires before the reply to a later write arrives.</summary>
        protected override long? RenewedAt => _held.Client.CommittedAt is { } at && IsUnchallenged ? at : null;

        private bool IsUnchallenged => _unchallenged is { Changed.IsCompleted: false };

        public async Task RespondAsync()
        {
            var client = _held.Client;
            try
            {
                while (true)
                {
                    var watched = await client.AskAsync(() => client.GetAndWatchAsync(_held.Node, Lost), Lost).ConfigureAwait(false);
                    if (int.IsEvenInteger(watched.Value.Stat.Version))
                        _unchallenged = watched;
                    else
                        await TouchAsync(client, _held.Node, watched.Value, Lost).ConfigureAwait(false);
                    _changed.Raise();
                    await watched.Changed.WaitAsync(Lost).ConfigureAwait(false);
                }
            }
            catch (ZooKeeperException)
            {
                await _held.DisposeAsync().ConfigureAwait(false); // it could never become valid again
            }
            catch (OperationCanceledException)
            {
                // The lease was released or lost.
            }
        }

        protected override async Task RenewAsync()
        {
            await _changed.WaitForAsync(() => IsUnchallenged, Lost).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await all.RenewAsync(_held).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
