using Daybook.ZooKeeper;
using Daybook.ZooKeeper.Recipes;

namespace Daybook.BookKeeper.Metadata;

/// <summary>Makes up ids of ledgers: no two clients get the same.</summary>
internal sealed class LedgerIds(MetadataCalls calls, LedgerPaths paths, LedgerIdNodes nodes)
{
    /// <summary>The next id. One whose answer was lost is used by nobody.</summary>
    public Task<LedgerId> NextAsync(CancellationToken cancellationToken) => paths.Layout == LedgerLayoutKind.Flat
        ? throw new BookKeeperException(BookKeeperError.IncorrectParameter,
            "ledger ids cannot be generated in the flat layout, which Daybook only reads; specify an id")
        : calls.AskAsync(null, NextAsync, cancellationToken);

    private async Task<LedgerId> NextAsync(ZooKeeperClient client, CancellationToken stop)
    {
        var asking = client.ExistsAsync(nodes.LongParent, stop);
        // meanwhile: commands often wait for a new ledger, and a number that is not used costs nothing
        var numbering = NumberAsync(client, nodes.Short, stop);
        await Task.WhenAll(asking, numbering).ConfigureAwait(false);
        if (await asking.ConfigureAwait(false) is null && await numbering.ConfigureAwait(false) is { } id)
            return id;
        // The short ones are used up, for every client and for ever: the existence of this node shows it.
        await client.EnsureAsync(nodes.LongParent, CreateMode.Persistent, stop).ConfigureAwait(false);
        for (var high = await HighestAsync(client, stop).ConfigureAwait(false); ; high++)
        {
            if (await NumberAsync(client, nodes.Long(high), stop).ConfigureAwait(false) is { } longId)
                return longId;
        }
    }

    /// <summary>Numbers a node; null once the numbers of its parent are used up.</summary>
    private async Task<LedgerId?> NumberAsync(ZooKeeperClient client, string prefix, CancellationToken stop)
    {
        string path;
        try
        {
            path = (await client.CreateAsync(prefix, mode: CreateMode.EphemeralSequential,
                cancellationToken: stop).ConfigureAwait(false)).Path;
        }
        catch (ZooKeeperException e) when (e.Error == ZooKeeperError.NoNode)
        {
            await LedgerParents.MakeAsync(client, paths, prefix, stop).ConfigureAwait(false);
            path = (await client.CreateAsync(prefix, mode: CreateMode.EphemeralSequential,
                cancellationToken: stop).ConfigureAwait(false)).Path;
        }
        // Only its number matters. If deleting it fails, the node ends with the session.
        _ = client.DeleteAsync(path, cancellationToken: CancellationToken.None).IgnoringAsync();
        return nodes.TryParse(path, out var id) ? id : null;
    }

    private async Task<int> HighestAsync(ZooKeeperClient client, CancellationToken stop)
    {
        // The first is 1, as BookKeeper has it.
        var highest = 1;
        foreach (var name in (await client.ChildrenAsync(nodes.LongParent, stop).ConfigureAwait(false)).Names)
        {
            if (LedgerIdNodes.TryParseHigh(name, out var high))
                highest = Math.Max(highest, high);
        }
        return highest;
    }
}
