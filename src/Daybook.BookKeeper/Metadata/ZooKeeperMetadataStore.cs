using Daybook.ZooKeeper;

namespace Daybook.BookKeeper.Metadata;

/// <summary>The metadata of ledgers where BookKeeper keeps them.</summary>
internal sealed class ZooKeeperMetadataStore : ILedgerMetadataStore
{
    private readonly MetadataCalls _calls;
    private readonly BookKeeperOptions _options;
    private readonly SpareLedgerId _ids;
    private readonly PassedLedgerIds _passed;
    private readonly LedgerCreation _creation;

    private ZooKeeperMetadataStore(MetadataCalls calls, BookKeeperOptions options, ClusterLayout cluster)
    {
        (_calls, _options, Cluster) = (calls, options, cluster);
        var ids = new LedgerIds(calls, cluster.Paths, new LedgerIdNodes(cluster.Paths.Root));
        (_ids, _passed) = (new SpareLedgerId(ids), new PassedLedgerIds(ids));
        _creation = new LedgerCreation(calls, cluster.Paths);
    }

    /// <summary>The cluster as it was when this was opened; its layout never changes.</summary>
    public ClusterLayout Cluster { get; }

    private LedgerPaths Paths => Cluster.Paths;

    /// <summary>Looks for the cluster.</summary>
    /// <exception cref="BookKeeperException"><see cref="BookKeeperError.IncorrectParameter"/>: there is none under that root;
    /// <see cref="BookKeeperError.MetadataUnavailable"/>.</exception>
    public static async Task<ZooKeeperMetadataStore> OpenAsync(SessionKeeper sessions, BookKeeperOptions options,
        CancellationToken cancellationToken = default)
    {
        var calls = new MetadataCalls(sessions, options);
        var cluster = await ClusterLayout.ReadAsync(calls, options.LedgersRoot, cancellationToken).ConfigureAwait(false);
        return new ZooKeeperMetadataStore(calls, options, cluster);
    }

    /// <summary>Whether a bookie has a cookie, which it gets at its first start and keeps while it is down.</summary>
    public Task<bool> HasCookieAsync(BookieId bookie, CancellationToken cancellationToken) => _calls.AskAsync(null, async (client, stop) =>
        await client.ExistsAsync($"{Paths.Cookies}/{bookie}", cancellationToken: stop).ConfigureAwait(false) is not null,
        cancellationToken);

    public async ValueTask<VersionedMetadata> CreateAsync(LedgerMetadata template, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var ledger = await _ids.NextAsync(cancellationToken).ConfigureAwait(false);
            if (ledger.Value <= _passed.Last)
                continue; // it was made up before those were used up
            var metadata = template with { Ledger = ledger, CreationToken = _options.Scheduler.NewRandom().NextInt64(1, long.MaxValue) };
            if (await _creation.RunAsync(metadata, cancellationToken).ConfigureAwait(false) is { } created)
                return created;
        }
    }

    public async ValueTask<VersionedMetadata> CreateAtAsync(LedgerMetadata metadata, CancellationToken cancellationToken = default)
    {
        metadata = metadata with { CreationToken = _options.Scheduler.NewRandom().NextInt64(1, long.MaxValue) };
        return await _creation.RunAsync(metadata, cancellationToken).ConfigureAwait(false)
            ?? throw new BookKeeperException(BookKeeperError.LedgerExists, "another client has already created it", metadata.Ledger);
    }

    public async ValueTask<bool> PassAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        await _passed.PassAsync(ledger, cancellationToken).ConfigureAwait(false);

    public async ValueTask<VersionedMetadata> ReadAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        var path = Paths.PathOf(ledger);
        var node = await _calls.AskAsync(
            ledger, (client, stop) => FoundAsync(ledger, MetadataCalls.ReadFreshAsync(client, path, stop)),
            cancellationToken).ConfigureAwait(false);
        return Decoded(ledger, node);
    }

    public async ValueTask<WatchedMetadata> ReadAndWatchAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        var path = Paths.PathOf(ledger);
        var node = await _calls.AskAsync(
            ledger,
            (client, stop) => FoundAsync(ledger, client.ReadFreshAsync(path, () => client.GetAndWatchAsync(path, stop), stop)),
            cancellationToken).ConfigureAwait(false);
        return new WatchedMetadata(Decoded(ledger, node.Value), EndedAsync(node.Changed));
    }

    public async ValueTask<VersionedMetadata> WriteAsync(LedgerMetadata metadata, int expectedVersion,
        CancellationToken cancellationToken = default)
    {
        var write = new LedgerWrite(metadata.Ledger, Paths.PathOf(metadata.Ledger), LedgerMetadataCodec.Encode(metadata), expectedVersion);
        return new VersionedMetadata(metadata,
            await _calls.AskAsync(metadata.Ledger, write.StepAsync, cancellationToken).ConfigureAwait(false));
    }

    public async ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        var path = Paths.PathOf(ledger);
        await _calls.DoAsync(
            ledger,
            async (client, stop) =>
            {
                await ClusterNodes.DeleteAsync(client, path, stop).ConfigureAwait(false); // if it is gone already, its parents may be left
                await LedgerParents.RemoveAsync(client, Paths, path, stop).ConfigureAwait(false);
            },
            cancellationToken).ConfigureAwait(false);
    }

    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) =>
        new LedgerWalk(_calls, Paths).RunAsync(cancellationToken);

    private static VersionedMetadata Decoded(LedgerId ledger, NodeData node) =>
        new(LedgerMetadataCodec.Decode(ledger, node.Data), node.Stat.Version);

    private static async Task<T> FoundAsync<T>(LedgerId ledger, Task<T> read)
    {
        try
        {
            return await read.ConfigureAwait(false);
        }
        catch (ZooKeeperException e) when (e.Error == ZooKeeperError.NoNode)
        {
            throw LedgerMetadataErrors.Missing(ledger, e);
        }
    }

    /// <summary>The end of the session is a change too: no further one would be reported.</summary>
    private static async Task EndedAsync(Task changed) => await changed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
