using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Reads the records of one stream in batches, from the places that are known of them. What it returns is verified, but any record may be
/// missing, and the caller then follows the chain. Batches start small, because a reader may stop early. One instance serves one operation.
/// </summary>
internal sealed class ReadAhead(JournalReader journal, IStreamPlaces places, string stream)
{
    private const int FirstEntries = 16;
    private const int MostEntries = 256;
    private const int MostRecords = 1024;
    private const int MostVersions = 64 * 1024;

    private readonly EntryBatch _entries = new(journal);
    private readonly Dictionary<StreamMark, StreamSlice> _behind = [];
    private List<StreamMark> _known = [];
    private int _batchEntries = FirstEntries;
    private long _versions = 1024;
    private long _knownFrom = long.MaxValue;
    private long _readFrom = long.MaxValue;
    private bool _hasFailed;

    /// <inheritdoc cref="EntryBatch.Reads"/>
    public int Reads => _entries.Reads;

    private bool IsOff => _hasFailed || _entries.IsUnavailable;

    /// <summary>Records in ascending order, from the one that holds a version to the first that reaches another.</summary>
    /// <param name="from">The first version.</param>
    /// <param name="to">The last version that is needed.</param>
    /// <param name="end">No record beyond this version is returned.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async IAsyncEnumerable<(Location At, StreamSlice Slice)> ForwardsAsync(
        long from, long to, long end, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (from <= to
            && await FindAsync(from, Math.Min(to, from + _versions - 1), end, cancellationToken).ConfigureAwait(false) is [_, ..] known)
        {
            for (var next = 0; next < known.Count && from <= to && !IsOff;)
            {
                var batch = NextBatch(known.Skip(next), to);
                var slices = await ReadAsync(batch, cancellationToken).ConfigureAwait(false);
                (next, from) = (next + batch.Count, batch[^1].Version + 1);
                foreach (var (mark, slice) in batch.Zip(slices))
                {
                    if (slice is not null)
                        yield return (mark.At, slice);
                }
            }
        }
    }

    /// <summary>The record at a mark of the chain, which is read together with those before it. Call it with descending marks.</summary>
    /// <returns>Null if the caller must read it.</returns>
    public async ValueTask<StreamSlice?> BackwardsAsync(StreamMark mark, CancellationToken cancellationToken)
    {
        if (mark.Version < _readFrom && !IsOff)
            await ReadBehindAsync(mark, cancellationToken).ConfigureAwait(false);
        return _behind.Remove(mark, out var slice) ? slice : null;
    }

    private async ValueTask ReadBehindAsync(StreamMark mark, CancellationToken cancellationToken)
    {
        if (mark.Version < _knownFrom)
        {
            _knownFrom = Math.Max(1, mark.Version - _versions);
            _known = await FindAsync(_knownFrom, mark.Version, mark.Version, cancellationToken).ConfigureAwait(false);
            _known.Reverse();
        }
        _behind.Clear();
        var batch = NextBatch(_known.SkipWhile(known => known.Version >= mark.Version).Prepend(mark), long.MaxValue);
        _readFrom = _known is [.., var oldest] && oldest.Version < mark.Version ? batch[^1].Version : _knownFrom;
        if (batch.Count == 1)
            return;
        foreach (var (read, slice) in batch.Zip(await ReadAsync(batch, cancellationToken).ConfigureAwait(false)))
        {
            if (slice is not null)
                _behind[read] = slice;
        }
    }

    private async ValueTask<List<StreamMark>> FindAsync(long from, long to, long end, CancellationToken cancellationToken)
    {
        try
        {
            var found = IsOff ? [] : await places.FindAsync(stream, from, to, cancellationToken).ConfigureAwait(false);
            if (found.Count < MostRecords / 2) // the records have several events each
                _versions = Math.Min(_versions * 4, MostVersions);
            var marks = found.Select(place => new StreamMark(place.At, place.Version));
            return [.. marks.Where(mark => mark.Version >= from && mark.Version <= end).DistinctBy(mark => mark.Version)];
        }
        catch (DaybookException)
        {
            _hasFailed = true;
            return [];
        }
    }

    /// <summary>The first marks that fit into a batch, up to the one that reaches a version.</summary>
    private List<StreamMark> NextBatch(IEnumerable<StreamMark> marks, long to)
    {
        var (batch, entries) = (new List<StreamMark>(), 0);
        foreach (var mark in marks.Take(MostRecords))
        {
            var sharesEntry = batch is [.., var last] && last.At.Ledger == mark.At.Ledger && last.At.Entry == mark.At.Entry;
            if (!sharesEntry && ++entries > _batchEntries)
                break;
            batch.Add(mark);
            if (mark.Version >= to)
                break;
        }
        return batch;
    }

    /// <summary>The size of an entry is not known before it is read, so those of one batch decide the length of the next.</summary>
    private async ValueTask<StreamSlice?[]> ReadAsync(List<StreamMark> marks, CancellationToken cancellationToken)
    {
        var batch = new SliceBatch(_entries, stream, marks);
        var slices = await batch.ReadAsync(cancellationToken).ConfigureAwait(false);
        if (marks.Count > 1 && batch.BytesPerEntry > 0)
            _batchEntries = (int)Math.Clamp(journal.ReadAheadBytes / batch.BytesPerEntry, 2, Math.Min(_batchEntries * 8, MostEntries));
        return slices;
    }
}
