using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Refolds only the documents of some streams, from those streams. It relies on the build's <see cref="KeyOrigins"/>. It is used
/// once.</summary>
/// <param name="build">The build.</param>
/// <param name="documents">Folds and stores them.</param>
/// <param name="partitions">Reads the streams.</param>
/// <param name="pace">Is awaited after each page, unless the build waits.</param>
internal sealed class StreamRefold(
    HostedBuild build, IDocumentRefold documents, IPartitionClient partitions, Func<CancellationToken, ValueTask> pace)
{
    /// <summary>Each one is asked for its last events while the build waits.</summary>
    private const int MostStreams = 1000;

    private readonly Dictionary<string, long> _nextVersions = new(StringComparer.Ordinal);
    private readonly HashSet<string> _withEvents = new(StringComparer.Ordinal);
    private List<string[]> _sourcesOfKeys = [];

    /// <summary>Only a scan gives the order between two streams, and finds all events of a key that no origin explains.</summary>
    private bool NeedsScan => documents.NewOrigins.Count > 0 || _sourcesOfKeys.Exists(sources => sources.Count(_withEvents.Contains) > 1);

    /// <param name="removals">All removals that the build must follow.</param>
    /// <param name="progress">What it includes.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>False if it needs a scan. Nothing has changed then.</returns>
    public async ValueTask<bool> TryRunAsync(List<RemovalScope> removals, ReadModelProgress progress, CancellationToken cancellationToken)
    {
        var origins = progress.Origins;
        if (!origins.AreKnown || removals.Exists(each => each.Kind == RemovalKind.Tenant
            || (each.Kind == RemovalKind.Forgetting && origins.HasOtherSubjects)))
            return false;
        var changed = removals.SelectMany(each => each.Streams).ToList();
        var keys = changed.SelectMany(origins.KeysOf).ToHashSet(StringComparer.Ordinal);
        _sourcesOfKeys = [.. keys.Select(key => origins.StreamsOf(key).Distinct().ToArray())];
        foreach (var stream in changed.Concat(_sourcesOfKeys.SelectMany(sources => sources)))
            _nextVersions[stream] = 1;
        if (_nextVersions.Count > MostStreams)
            return false;
        documents.Origins = () => origins;
        documents.Begin(keys);
        var replay = BuildReplay.Into(documents, build, progress, cancellationToken);
        if (!await TryReadAsync(replay, cancellationToken).ConfigureAwait(false) || NeedsScan)
            return false;
        await documents.ReplaceAsync(FinishAsync, cancellationToken).ConfigureAwait(false);
        return true;

        async ValueTask FinishAsync(ReadModelProgress last)
        {
            replay.Extend(last);
            await ReadAsync(replay, isPaced: false, cancellationToken).ConfigureAwait(false);
            if (NeedsScan || !last.Origins.Entries.SetEquals(origins.Entries))
                throw new DaybookException(ErrorCode.Unavailable, "Other streams may have changed the documents during the refold.");
        }
    }

    /// <returns>False if a stream lacks events.</returns>
    private async ValueTask<bool> TryReadAsync(BuildReplay replay, CancellationToken cancellationToken)
    {
        try
        {
            await ReadAsync(replay, isPaced: true, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return false;
        }
    }

    private async ValueTask ReadAsync(BuildReplay replay, bool isPaced, CancellationToken cancellationToken)
    {
        foreach (var name in _nextVersions.Keys.ToList())
        {
            var stream = new StreamId(name);
            for (var hasMore = true; hasMore;)
            {
                var query = new StreamReplayQuery(partitions.Map.Of(stream), stream, _nextVersions[name], replay.IsByRecord);
                var page = await partitions.QueryAsync(query, cancellationToken).ConfigureAwait(false);
                var taken = await replay.TakeStreamAsync(page, cancellationToken).ConfigureAwait(false);
                if (page.Exists(replay.Audience.MayGet))
                    _withEvents.Add(name);
                _nextVersions[name] += taken;
                hasMore = taken > 0 && taken == page.Count;
                if (isPaced)
                    await pace(cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
