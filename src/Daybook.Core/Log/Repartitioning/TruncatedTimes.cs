namespace Daybook.Core.Log;

/// <summary>Finds in the old book's stream index how late the truncated events of streams are dated, for their
/// <see cref="Placeholder"/>s.</summary>
internal sealed class TruncatedTimes
{
    private readonly Dictionary<string, (long Version, long Latest)> _found = new(StringComparer.Ordinal);

    /// <summary>A time that no event of a stream up to a version is dated after; null if it is unknown.</summary>
    public long? UpTo(string stream, long version) =>
        _found.TryGetValue(stream, out var found) && version <= found.Version ? found.Latest : null;

    public void Clear() => _found.Clear();

    /// <summary>Looks up some streams.</summary>
    /// <param name="index">The index of their old partition.</param>
    /// <param name="gaps">Each stream once, with its last truncated version.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask LoadAsync(OpenHeads index, IEnumerable<(string Stream, long Version)> gaps, CancellationToken cancellationToken)
    {
        foreach (var some in gaps.Chunk(index.Current.NamesPerLookup))
        {
            var heads = await index.FindAsync(Array.ConvertAll(some, gap => gap.Stream), cancellationToken).ConfigureAwait(false);
            foreach (var ((stream, version), head) in some.Zip(heads))
            {
                if (head.Times.Latest == 0 || head.Version < version || (head.Version > version && head.Times.Undated > 0))
                    continue;
                _found[stream] = (version, head.Version == version ? head.Times.Latest
                    : await SearchAsync(index, stream, version, head.Times.Latest, cancellationToken).ConfigureAwait(false));
            }
        }
    }

    /// <summary>Bisects the times for the first milestone at or after a version. No read can start before that one.</summary>
    private static async ValueTask<long> SearchAsync(
        OpenHeads index, string stream, long version, long latest, CancellationToken cancellationToken)
    {
        for (var least = 0L; least < latest;)
        {
            var middle = least + (latest - 1 - least) / 2;
            var near = await index.ReadAsync(middle, (runs, time, token) => runs.MilestonesAsync(stream, time, token), cancellationToken)
                .ConfigureAwait(false);
            latest = near.Where(each => each.Version >= version).Select(each => each.Latest).Append(latest).Min();
            if (latest > middle)
                least = near.Select(each => each.Latest).Where(time => time > middle).Append(latest).Min();
        }
        return latest;
    }
}
