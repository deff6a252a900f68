using System.Collections.Concurrent;
using Daybook.ZooKeeper.Recipes;

namespace Daybook.ZooKeeper.Coordination;

/// <summary>Reads and single attempts to write; what becomes of an attempt whose answer was lost is for
/// <see cref="RecordWrite"/>.</summary>
/// <remarks>
/// ZooKeeper compares a node's data version, which starts again at 0 when the node is deleted and made anew. So each write also requires
/// the version of the shelf, which every deletion raises: a record cannot have been made anew between being read and being written.
/// </remarks>
internal sealed class RecordStore(RecordPaths paths)
{
    private const int MostKnown = 10_000;

    private readonly ConcurrentDictionary<string, FoundRecord> _known = new();

    /// <summary>A record of a version that was read or written here last, which an update need not read again: its write compares the
    /// versions. Null when it is not known. It is given out once, so that a lost race is judged by what is there.</summary>
    public FoundRecord? TakeKnown(string key, long? version) => _known.TryRemove(key, out var known) && known.Version == version ? known
        : null;

    /// <summary>Reads a shelf and then a record in one request, having seen every write that was answered before (invariant C8).</summary>
    public async Task<FoundRecord> ReadAsync(ZooKeeperClient client, string key, CancellationToken cancellationToken)
    {
        ZooKeeperOperation[] reads = [new ZooKeeperOperation.GetData(paths.ShelfOf(key)), new ZooKeeperOperation.GetData(paths.Node(key))];
        var results = await client.AskFreshAsync(
            paths.ShelfOf(key), () => client.MultiReadAsync(reads, cancellationToken), cancellationToken).ConfigureAwait(false);
        foreach (var (read, result) in reads.Zip(results))
        {
            if (result.Error is not (ZooKeeperError.None or ZooKeeperError.NoNode))
                throw new ZooKeeperException(result.Error, read.Path, $"Reading '{read.Path}' failed with {result.Error}.");
        }
        var node = results[1].Data;
        var found = new FoundRecord(results[0].Data?.Stat.Version, node is null ? null : StoredRecord.Read(key, node.Data), node?.Stat);
        Keep(key, found);
        return found;
    }

    /// <summary>Makes the shelf of a key.</summary>
    public Task EnsureShelfAsync(ZooKeeperClient client, string key, CancellationToken cancellationToken) =>
        client.EnsureAsync(paths.ShelfOf(key), CreateMode.Persistent, cancellationToken);

    /// <summary>Creates a record. It is set in the same transaction, because that returns its state.</summary>
    public async Task<long> CreateAsync(ZooKeeperClient client, string key, StoredRecord record, int shelf,
        CancellationToken cancellationToken)
    {
        var node = paths.Node(key);
        var results = await client.MultiAsync(
            [
                new ZooKeeperOperation.Require(paths.ShelfOf(key), shelf),
                new ZooKeeperOperation.Create(node),
                new ZooKeeperOperation.Set(node, record.Written, 0),
            ],
            cancellationToken).ConfigureAwait(false);
        return Written(key, new FoundRecord(shelf, record, results[2].Stat));
    }

    /// <summary>Replaces a record.</summary>
    public async Task<long> UpdateAsync(
        ZooKeeperClient client, string key, StoredRecord record, FoundRecord found, CancellationToken cancellationToken)
    {
        var results = await client.MultiAsync(
            [
                new ZooKeeperOperation.Require(paths.ShelfOf(key), found.ShelfVersion!.Value),
                new ZooKeeperOperation.Set(paths.Node(key), record.Written, found.Stat!.Version),
            ],
            cancellationToken).ConfigureAwait(false);
        return Written(key, found with { Record = record, Stat = results[1].Stat });
    }

    /// <summary>Deletes a record, and raises the version of its shelf.</summary>
    public async Task<long> DeleteAsync(ZooKeeperClient client, string key, FoundRecord found, CancellationToken cancellationToken)
    {
        var results = await client.MultiAsync(
            [
                new ZooKeeperOperation.Set(paths.ShelfOf(key), ReadOnlyMemory<byte>.Empty, found.ShelfVersion!.Value),
                new ZooKeeperOperation.Delete(paths.Node(key), found.Stat!.Version),
            ],
            cancellationToken).ConfigureAwait(false);
        return results[0].Stat!.ModifiedZxid;
    }

    private long Written(string key, FoundRecord written)
    {
        Keep(key, written);
        return written.Version!.Value;
    }

    private void Keep(string key, FoundRecord found)
    {
        if (_known.Count >= MostKnown)
            _known.Clear();
        if (found.Stat is not null)
            _known[key] = found;
    }

    /// <summary>The prefixes that have a shelf, in no order.</summary>
    public async Task<IEnumerable<string>> PrefixesAsync(ZooKeeperClient client, CancellationToken cancellationToken)
    {
        var shelves = await client.AskFreshAsync(
            paths.Records, () => client.ChildrenAsync(paths.Records, cancellationToken), cancellationToken)
            .OrNullAsync().ConfigureAwait(false);
        return (shelves?.Names ?? []).Select(RecordPaths.PrefixOf);
    }

    /// <summary>The names on a shelf, in no order.</summary>
    public async Task<IReadOnlyList<string>> ListAsync(ZooKeeperClient client, string prefix, CancellationToken cancellationToken)
    {
        var shelf = paths.Shelf(prefix);
        var children = await client.AskFreshAsync(shelf, () => client.ChildrenAsync(shelf, cancellationToken), cancellationToken)
            .OrNullAsync().ConfigureAwait(false);
        return children?.Names ?? [];
    }
}
