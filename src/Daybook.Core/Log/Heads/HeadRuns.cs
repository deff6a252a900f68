using System.Runtime.CompilerServices;
using System.Text;
using Daybook.Core.Common;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>One version of a journal's <see cref="HeadIndex"/>, ready for lookups.</summary>
/// <param name="index">The index; null for a journal without one.</param>
/// <param name="runs">Its runs, newest first.</param>
internal sealed class HeadRuns(HeadIndex? index, HeadRunReader[] runs)
{
    /// <summary>A reader of a history needs only the next stretch of it.</summary>
    private const int MostPlaces = 16 * 1024;

    private const int EntriesPerLookup = 64;

    public static HeadRuns None { get; } = new(null, []);

    public HeadIndex? Index => index;

    public IReadOnlyList<HeadRunReader> All => runs;

    /// <summary>How many names a lookup should take. Each needs an entry of every run without a filter.</summary>
    public int NamesPerLookup => Math.Max(1, EntriesPerLookup / (1 + runs.Count(static run => run.Filter is null)));

    /// <summary>False if a stream is certainly in no run. It reads nothing.</summary>
    public bool MayContain(string name)
    {
        var hash = runs.Length == 0 ? 0 : HashOf(name);
        foreach (var run in runs)
        {
            if (run.Filter?.MayContain(hash) != false)
                return true;
        }
        return false;
    }

    /// <summary>The runs whose filters do not rule a stream out, newest first.</summary>
    public IEnumerable<HeadRunReader> ThatMayContain(string name)
    {
        var hash = HashOf(name);
        return runs.Where(run => run.Filter?.MayContain(hash) != false);
    }

    /// <inheritdoc cref="HeadLookup.FindAsync"/>
    public ValueTask<StoredHead[]> FindAsync(string[] names, CancellationToken cancellationToken) =>
        new HeadLookup(runs, index?.Key ?? 0).FindAsync(names, cancellationToken);

    /// <summary>Some streams in the order of their names.</summary>
    /// <param name="range">Which.</param>
    /// <param name="newer">The first heads of that range that are newer than the runs, in order.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask<List<NamedHead>> ListAsync(NameRange range, IReadOnlyList<NamedHead> newer, CancellationToken cancellationToken)
    {
        var (prefix, found, taken) = (Encoding.UTF8.GetBytes(range.Prefix), new List<NamedHead>(), 0);
        var stored = await MergedHeads.OpenAsync(runs, range.After is null ? prefix : Encoding.UTF8.GetBytes(range.After + '\0'),
            cancellationToken).ConfigureAwait(false);
        while (found.Count < range.Most && await stored.MoveNextAsync(cancellationToken).ConfigureAwait(false)
            && HeadKeys.IsHead(stored.Key) && stored.Key.StartsWith(prefix))
        {
            var (name, head) = (Encoding.UTF8.GetString(stored.Key), stored.Head);
            while (taken < newer.Count && HeadKeys.Compare(newer[taken].Name, name) < 0)
                found.Add(newer[taken++]);
            found.Add(new(name, taken < newer.Count && newer[taken].Name == name ? newer[taken++].Head.Over(head) : head));
        }
        return [.. found.Concat(newer.Skip(taken)).Take(range.Most)];
    }

    /// <summary>The places of a stream's records from a version to another, and perhaps some more, in no order.</summary>
    public async ValueTask<IEnumerable<(long Version, Location At)>> PlacesAsync(
        string name, long from, long to, CancellationToken cancellationToken)
    {
        var key = HeadKeys.OfPlaces(name, from, new byte[HeadKeys.MostBytes]).ToArray();
        var lists = await TogetherAsync(ThatMayContain(name), ReadAsync).ConfigureAwait(false);
        return lists.SelectMany(list => list);

        async Task<List<(long Version, Location At)>> ReadAsync(HeadRunReader run)
        {
            var places = new List<(long Version, Location At)>();
            var cursor = await HeadCursor.SeekAsync(run, key, cancellationToken).ConfigureAwait(false);
            while (cursor is not null && HeadKeys.AreOfOneStream(cursor.Key, key))
            {
                PlaceList.Read(cursor.Value.Span, places);
                if (places[^1].Version > to || places.Count >= MostPlaces
                    || !await cursor.MoveNextAsync(cancellationToken).ConfigureAwait(false))
                    break;
            }
            return places;
        }
    }

    /// <summary>Starts a read of each run, so that a store can send them as one request.</summary>
    public static Task<T[]> TogetherAsync<T>(IEnumerable<HeadRunReader> runs, Func<HeadRunReader, Task<T>> read)
    {
        using var burst = CallBurst.Begin();
        return Task.WhenAll(runs.Select(read));
    }

    [SkipLocalsInit]
    private ulong HashOf(string name) => HeadKeys.Hash(HeadKeys.OfHead(name, stackalloc byte[HeadKeys.MostBytes]), index?.Key ?? 0);
}

/// <summary>A stream and its head.</summary>
internal readonly record struct NamedHead(string Name, StoredHead Head);

/// <summary>One page of the streams whose names begin with a prefix.</summary>
/// <param name="Prefix">The prefix.</param>
/// <param name="After">The last name of the page before; null for the first page.</param>
/// <param name="Most">The size of a page. A shorter one is the last.</param>
internal readonly record struct NameRange(string Prefix, string? After, int Most = 1024)
{
    public bool Includes(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) && (After is null || HeadKeys.Compare(name, After) > 0);
}
