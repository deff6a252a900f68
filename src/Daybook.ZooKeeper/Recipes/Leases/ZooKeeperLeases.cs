using Daybook.Coordination;

namespace Daybook.ZooKeeper.Recipes;

/// <summary>Provides leases: named distributed locks that ZooKeeper releases automatically when the holder's session ends.</summary>
/// <param name="sessions">The provider of the session that holds the leases.</param>
/// <param name="root">The path of the root node, which is created if missing.</param>
/// <remarks>
/// <c>&lt;root&gt;/leases/&lt;name&gt;</c> holds the queue of the holder and the waiters. <c>&lt;root&gt;/epochs/&lt;name&gt;</c>
/// permanently holds the last epoch granted, and deleting it breaks fencing. A <c>/</c> in a lease name becomes <c>:</c> in node names.
/// </remarks>
public sealed class ZooKeeperLeases(SessionKeeper sessions, string root)
{
    /// <summary>Supplies the ZooKeeper session in which leases (distributed locks) are acquired, and replaces it when it expires.</summary>
    public SessionKeeper Sessions => sessions;

    /// <summary>Waits for the named lease (a distributed lock), and acquires it. Callers get it in the order in which they asked.</summary>
    /// <remarks>
    /// The wait survives lost connections. If the session ends, the caller rejoins the end of the queue in a new session.
    /// </remarks>
    /// <param name="name">The lease's name: slash-separated segments of letters, digits, <c>-</c>, <c>_</c> and <c>.</c>.</param>
    /// <param name="payload">Returned to clients that ask for the holder; at most 64 KiB.</param>
    /// <param name="above">
    /// An epoch that the new epoch must exceed. Pass the highest epoch in the protected resource, in case ZooKeeper was restored from a
    /// backup.
    /// </param>
    /// <param name="cancellationToken">Stops waiting and leaves the queue.</param>
    /// <exception cref="ZooKeeperException">No first session could be opened, or the session may not do this.</exception>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/> for a bad name.</exception>
    public Task<ZooKeeperLease> AcquireAsync(
        string name, ReadOnlyMemory<byte> payload = default, Epoch above = default, CancellationToken cancellationToken = default) =>
        QueueForAsync(name, payload, above, isRevocable: false, cancellationToken);

    internal async Task<ZooKeeperLease> QueueForAsync(
        string name, ReadOnlyMemory<byte> payload, Epoch above, bool isRevocable, CancellationToken cancellationToken)
    {
        CoordinationKey.Check(name);
        CoordinationKey.CheckValue(name, payload);
        for (var hadSession = false; ; hadSession = true)
        {
            ZooKeeperClient client;
            try
            {
                client = await sessions.GetAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (ZooKeeperException e) when (hadSession && e.Error == ZooKeeperError.ConnectionLoss)
            {
                continue;
            }
            if (await AcquireOnAsync(client, name, payload, above, isRevocable, cancellationToken).ConfigureAwait(false) is { } lease)
                return lease;
        }
    }

    /// <summary>The node of the queue of the holder and the waiters.</summary>
    internal string LineOf(string name) => $"{Root}/leases/{Node(name)}";

    /// <summary>The payload of a lease's holder; null when it has none.</summary>
    internal async Task<byte[]?> HolderAsync(ZooKeeperClient client, string name, CancellationToken cancellationToken)
    {
        var line = await client.AskAsync(() => client.ChildrenAsync(LineOf(name), cancellationToken), cancellationToken)
            .OrNullAsync().ConfigureAwait(false);
        if (LeaseQueue.InOrder(line?.Names ?? []) is not [var first, ..])
            return null;
        var node = await client.AskAsync(() => client.GetAsync($"{LineOf(name)}/{first}", cancellationToken), cancellationToken)
            .OrNullAsync().ConfigureAwait(false);
        return node?.Data;
    }

    /// <summary>The payloads of all who hold or wait for any lease. Empty payloads are left out.</summary>
    internal async Task<List<byte[]>> AllPayloadsAsync(ZooKeeperClient client, CancellationToken cancellationToken)
    {
        var lines = await client.AskFreshAsync($"{Root}/leases", () => client.ChildrenAsync($"{Root}/leases", cancellationToken),
            cancellationToken).OrNullAsync().ConfigureAwait(false);
        var payloads = await Task.WhenAll((lines?.Names ?? []).Select(name => PayloadsInAsync(LineOf(name)))).ConfigureAwait(false);
        return [.. payloads.SelectMany(line => line).Select(node => node?.Data ?? []).Where(payload => payload.Length > 0)];

        async Task<NodeData?[]> PayloadsInAsync(string line)
        {
            var nodes = await client.AskAsync(() => client.ChildrenAsync(line, cancellationToken), cancellationToken)
                .OrNullAsync().ConfigureAwait(false);
            return await Task.WhenAll((nodes?.Names ?? []).DistinctBy(LeaseQueue.AttemptOf).Select(node =>
                client.AskAsync(() => client.GetAsync($"{line}/{node}", cancellationToken), cancellationToken).OrNullAsync()))
                .ConfigureAwait(false);
        }
    }

    /// <summary>Where the last epoch is.</summary>
    internal string RecordOf(string name) => $"{Root}/epochs/{Node(name)}";

    private string Root => root == "/" ? "" : root;

    private static string Node(string name) => name.Replace('/', ':');

    /// <summary>Tries on one session.</summary>
    /// <returns>Null when the session ended, or somebody deleted the node.</returns>
    private async Task<ZooKeeperLease?> AcquireOnAsync(
        ZooKeeperClient client, string name, ReadOnlyMemory<byte> payload, Epoch above, bool isRevocable,
        CancellationToken cancellationToken)
    {
        var attempt = sessions.Options.Scheduler.NewId();
        var line = new LeaseQueue(client, LineOf(name), attempt) { IsRevocable = isRevocable };
        try
        {
            var nodes = await line.EnterAsync(payload, cancellationToken).ConfigureAwait(false);
            var counter = new EpochCounter(client, RecordOf(name));
            var reading = counter.ReadAsync(cancellationToken); // the holder raises it no more
            if (await line.WaitAsync(nodes, cancellationToken).ConfigureAwait(false))
            {
                var connection = client.Connections;
                if (await counter.RaiseAsync(nodes[^1], attempt, above, reading, cancellationToken).ConfigureAwait(false) is { } epoch)
                    return new ZooKeeperLease(name, client, nodes, RecordOf(name), epoch, connection);
            }
            // Somebody deleted one of the nodes: those that are left would stand before the next attempt.
            await line.LeaveAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (ZooKeeperException e) when (e.Error == ZooKeeperError.SessionExpired)
        {
            return null;
        }
        catch
        {
            // Not awaited: without a server it would wait for one, and a cancelled caller should continue.
            _ = line.LeaveAsync();
            throw;
        }
    }
}
