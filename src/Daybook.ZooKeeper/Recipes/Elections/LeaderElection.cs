using System.Runtime.CompilerServices;

namespace Daybook.ZooKeeper.Recipes;

/// <summary>
/// Elects one leader among several processes, using an exclusive lock (lease) in ZooKeeper. Any process can look up or watch the current
/// leader.
/// </summary>
/// <param name="leases">The provider of the lease.</param>
/// <param name="name">The election's name, which is also the name of its lease.</param>
/// <param name="payload">What this process publishes about itself when it leads; at most 64 KiB.</param>
public sealed class LeaderElection(ZooKeeperLeases leases, string name, ReadOnlyMemory<byte> payload = default)
{
    /// <summary>Joins the election, and waits until this process is the leader. Dispose the returned lease to step down.</summary>
    /// <remarks>
    /// Act as leader while <see cref="ZooKeeperLease.IsValid"/> is true, stop when <see cref="ZooKeeperLease.Lost"/> is cancelled, and
    /// include the epoch in every write. Call this method again to rejoin the election.
    /// </remarks>
    /// <param name="above">An epoch that the new epoch must exceed.</param>
    /// <param name="cancellationToken">Withdraws from the election.</param>
    /// <exception cref="ZooKeeperException">See <see cref="ZooKeeperLeases.AcquireAsync"/>.</exception>
    public Task<ZooKeeperLease> CampaignAsync(Epoch above = default, CancellationToken cancellationToken = default) =>
        leases.AcquireAsync(name, payload, above, cancellationToken);

    /// <summary>Returns the current leader, or null if there is none.</summary>
    /// <remarks>The result may already be stale. Use it for display, not for decisions.</remarks>
    /// <exception cref="ZooKeeperException">The session ended, or the session may not read this.</exception>
    public async Task<Leader?> LeaderAsync(CancellationToken cancellationToken = default)
    {
        var client = await leases.Sessions.GetAsync(cancellationToken).ConfigureAwait(false);
        await client.AskAsync(() => SyncedAsync(client, cancellationToken), cancellationToken).ConfigureAwait(false);
        return (await LookAsync(client, cancellationToken).ConfigureAwait(false)).Leader;
    }

    /// <summary>
    /// Streams the current leader and each change of leader, with null while there is none. A short-lived leader may be missed. The stream
    /// pauses during a lost connection or session, and then resumes.
    /// </summary>
    /// <param name="cancellationToken">Stops the enumeration.</param>
    /// <exception cref="ZooKeeperException">The session lacks permission to read this.</exception>
    public async IAsyncEnumerable<Leader?> LeadersAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        StrongBox<Leader?>? found = null, last = null;
        SessionWork following = null!;
        following = new SessionWork(leases.Sessions, (client, stop) => FollowAsync(client, Found, stop));
        await using var _ = following.ConfigureAwait(false);
        following.Begin();
        while (await following.WaitForAsync(() => found is not null && found != last, cancellationToken).ConfigureAwait(false))
        {
            var isNews = last is null || found!.Value?.Epoch != last.Value?.Epoch;
            last = found!;
            if (isNews)
                yield return last.Value;
        }

        void Found(Leader? leader)
        {
            found = new StrongBox<Leader?>(leader);
            following.Progressed();
        }
    }

    private static async Task<bool> SyncedAsync(ZooKeeperClient client, CancellationToken cancellationToken)
    {
        await client.SyncAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        return true;
    }

    private async Task FollowAsync(ZooKeeperClient client, Action<Leader?> found, CancellationToken stop)
    {
        while (true)
        {
            var (leader, changed) = await LookAsync(client, stop).ConfigureAwait(false);
            found(leader);
            await Task.WhenAny(changed).WaitAsync(stop).ConfigureAwait(false);
        }
    }

    /// <summary>Reads the last epoch given out, and whether its holder is still in the queue.</summary>
    private async Task<(Leader? Leader, IReadOnlyList<Task> Changed)> LookAsync(ZooKeeperClient client, CancellationToken cancellationToken)
    {
        var path = leases.RecordOf(name);
        var exists = await client.AskAsync(() => client.ExistsAndWatchAsync(path, cancellationToken),
            cancellationToken).ConfigureAwait(false);
        if (exists.Value is null)
            return (null, [exists.Changed]);
        try
        {
            var data = await client.AskAsync(() => client.GetAsync(path, cancellationToken), cancellationToken).ConfigureAwait(false);
            var record = EpochRecord.Read(path, data.Data);
            var line = await client.AskAsync(() => client.ChildrenAsync(leases.LineOf(name), cancellationToken),
                cancellationToken).ConfigureAwait(false);
            if (line.Names.FirstOrDefault(node => LeaseQueue.AttemptOf(node) == record.Attempt) is not { } holder)
                return (null, [exists.Changed]);
            var node = await client.AskAsync(
                () => client.GetAndWatchAsync($"{leases.LineOf(name)}/{holder}", cancellationToken),
                cancellationToken).ConfigureAwait(false);
            return (new Leader(record.Epoch, node.Value.Data), [exists.Changed, node.Changed]);
        }
        catch (ZooKeeperException e) when (e.Error == ZooKeeperError.NoNode)
        {
            return (null, [exists.Changed]);
        }
    }
}
