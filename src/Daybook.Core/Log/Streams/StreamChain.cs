using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// The records of one stream, in either direction. Those whose places are known are read in batches. The others are found through the
/// chain, in which each record names the one before: reading forwards then takes a stretch of the chain at a time, and only that is in
/// memory. One chain serves one operation.
/// </summary>
internal sealed class StreamChain(JournalReader journal, string stream, IStreamPlaces? places)
{
    private const int MostHeld = 1024;

    /// <summary>Following this many links is no slower than looking their places up.</summary>
    private const int ShortWalk = 2;

    private readonly int _mostHeldBytes = 2 * journal.ReadAheadBytes;
    private readonly RecordReader _records = new(journal);
    private readonly StreamSearch _search = new(journal, stream);
    private ReadAhead? _ahead;
    private (StreamMark Mark, StreamSlice? Slice) _kept;

    /// <summary>How many single entries and ranges were requested for records.</summary>
    public int Reads => _records.Reads + (_ahead?.Reads ?? 0);

    private ReadAhead? Ahead => places is null ? null : _ahead ??= new(journal, places, stream);

    /// <summary>From the record that holds a version down to the first.</summary>
    /// <param name="last">The newest record to consider.</param>
    /// <param name="from">The version; the last one when it is greater.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async IAsyncEnumerable<StreamSlice> BackwardsAsync(StreamMark last, long from,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await IsFarAsync(last, from, cancellationToken).ConfigureAwait(false))
        {
            await foreach (var (at, slice) in Ahead!.ForwardsAsync(from, from, last.Version, cancellationToken).ConfigureAwait(false))
                _kept = (last = new StreamMark(at, slice.LastVersion), slice);
        }
        while (await _search.FindAsync(from, last, Location.None, cancellationToken).ConfigureAwait(false) is { } nearer)
            last = nearer;
        for (var walked = 0L; last.Version > 0; walked++)
        {
            var readsAhead = walked >= ShortWalk && (_ahead is not null || last.Version > ShortWalk) && places is not null;
            var slice = (readsAhead ? await Ahead!.BackwardsAsync(last, cancellationToken).ConfigureAwait(false) : null)
                ?? await ReadAsync(last, 4 * Math.Max(walked - 1, 0), cancellationToken).ConfigureAwait(false);
            if (slice.FirstVersion <= from)
                yield return slice;
            last = slice.Before;
        }
    }

    /// <summary>From the record that holds a version up to the one that holds another.</summary>
    /// <param name="last">The newest record to consider.</param>
    /// <param name="from">The first version, from 1.</param>
    /// <param name="to">The last version; that of <paramref name="last"/> when it is greater.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async IAsyncEnumerable<StreamSlice> ForwardsAsync(StreamMark last, long from, long to,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var before = Location.None;
        to = Math.Min(to, last.Version);
        if (from <= to && await IsFarAsync(last, from, cancellationToken).ConfigureAwait(false))
        {
            await foreach (var (at, slice) in Ahead!.ForwardsAsync(from, to, last.Version, cancellationToken).ConfigureAwait(false))
            {
                if (slice.FirstVersion > from)
                {
                    await foreach (var missed in WalkAsync(slice.Before, from, to, before, cancellationToken).ConfigureAwait(false))
                        yield return missed;
                }
                if (slice.FirstVersion <= to)
                    yield return slice;
                (from, before) = (slice.LastVersion + 1, at);
            }
        }
        await foreach (var slice in WalkAsync(last, from, to, before, cancellationToken).ConfigureAwait(false))
            yield return slice;
    }

    /// <summary>The error for a record that does not have the version that the chain says.</summary>
    public static DaybookException Misplaced(StreamMark mark, StreamSlice slice) => new(ErrorCode.Corrupted,
        $"The record at {mark.At} ends with version {slice.LastVersion} of stream '{slice.Stream}', not {mark.Version}.");

    /// <summary>Whether it pays to look up places on the way back to a version. If few versions lie between, the last record shows how
    /// many events a record has.</summary>
    private async ValueTask<bool> IsFarAsync(StreamMark last, long version, CancellationToken cancellationToken)
    {
        if (places is null || version < 1 || last.Version - version < ShortWalk)
            return false;
        if (last.Version - version >= StreamSearch.Near)
            return true;
        var slice = await ReadAsync(last, 0, cancellationToken).ConfigureAwait(false);
        _kept = (last, slice);
        return slice.FirstVersion - version > (long)ShortWalk * slice.Count;
    }

    /// <summary>Reads forwards by the chain alone. The record at <paramref name="before"/>, if any, precedes the first version.</summary>
    private async IAsyncEnumerable<StreamSlice> WalkAsync(StreamMark last, long from, long to, Location before,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var marks = new Stack<StreamMark>([last]); // the nearest to the version on top
        while (from <= to && marks.TryPeek(out var mark))
        {
            var nearer = await _search.FindAsync(from, mark, before, cancellationToken).ConfigureAwait(false);
            var (stretch, bytes) = (new Stack<StreamSlice>(), 0L);
            for (var at = mark; nearer is null && at.Version >= from; at = stretch.Peek().Before)
            {
                if (stretch.Count == MostHeld || bytes >= _mostHeldBytes)
                    nearer = at;
                else
                    stretch.Push(await ReadAsync(at, at.Version - from, cancellationToken).ConfigureAwait(false));
                bytes += stretch.Peek().Encoded.Length;
            }
            if (nearer is { } next)
            {
                marks.Push(next);
                continue;
            }
            foreach (var slice in stretch.TakeWhile(slice => slice.FirstVersion <= to))
                yield return slice;
            marks.Pop();
            (from, before) = (mark.Version + 1, mark.At);
        }
    }

    private async ValueTask<StreamSlice> ReadAsync(StreamMark mark, long mostBefore, CancellationToken cancellationToken)
    {
        if (_kept.Slice is { } kept && _kept.Mark == mark)
            return kept;
        _records.MostBefore = mostBefore;
        var slice = await _records.ReadSliceAsync(mark.At, stream, cancellationToken).ConfigureAwait(false);
        return slice.LastVersion == mark.Version ? slice : throw Misplaced(mark, slice);
    }
}
