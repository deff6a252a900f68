using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Reads records of one stream together: first those at the given places, then the prepared records that they commit. It keeps only the
/// stream's events, not the entries around them. One instance serves one batch.
/// </summary>
/// <param name="entries">Reads the entries.</param>
/// <param name="stream">The stream.</param>
/// <param name="marks">Where its records are said to be.</param>
internal sealed class SliceBatch(EntryBatch entries, string stream, IReadOnlyList<StreamMark> marks)
{
    /// <summary>Events beyond this size are dropped, in case they are far larger than those before them.</summary>
    private const int MostHeldBytes = 16 * 1024 * 1024;

    private readonly StreamSlice?[] _slices = new StreamSlice?[marks.Count];
    private readonly Commit?[] _commits = new Commit?[marks.Count];
    private long _held;
    private long _entryBytes;
    private int _entries;

    /// <summary>How many bytes were read for each entry that was wanted; 0 if none could be read.</summary>
    public long BytesPerEntry => _entryBytes / Math.Max(_entries, 1);

    /// <returns>The events at each mark; null where the record cannot be read, or is not what the mark says.</returns>
    public async ValueTask<StreamSlice?[]> ReadAsync(CancellationToken cancellationToken)
    {
        var all = Enumerable.Range(0, marks.Count);
        await VisitAsync(all, index => marks[index].At, TakeRecords, cancellationToken).ConfigureAwait(false);
        if (all.Where(index => _commits[index] is not null).ToArray() is { Length: > 0 } commits)
            await VisitAsync(commits, index => _commits[index]!.PreparedAt, TakePrepared, cancellationToken).ConfigureAwait(false);
        return _slices;
    }

    private Task VisitAsync(
        IEnumerable<int> indexes, Func<int, Location> placeOf, Action<JournalEntry, IEnumerable<int>> take, CancellationToken token)
    {
        var wanted = indexes.ToLookup(index => (placeOf(index).Ledger, placeOf(index).Entry));
        return entries.ReadAsync(wanted.Select(entry => entry.Key), Visit, token);

        void Visit(JournalEntry entry)
        {
            Interlocked.Add(ref _entryBytes, entry.Data.Length);
            if (!wanted.Contains((entry.Ledger, entry.Entry))) // a range has others in between
                return;
            Interlocked.Increment(ref _entries);
            take(entry, wanted[(entry.Ledger, entry.Entry)]);
        }
    }

    private void TakeRecords(JournalEntry entry, IEnumerable<int> indexes)
    {
        var places = entry.Places();
        foreach (var index in indexes)
        {
            var ordinal = places.BinarySearch(marks[index].At.Byte);
            if (ordinal < 0)
                continue;
            var offset = entry.Frame.First.Plus(ordinal);
            var cursor = entry.RecordAt(places[ordinal]);
            var record = cursor.Read();
            if (record.Step == TransactionStep.Committed)
                _commits[index] = new Commit(record.PreparedAt, record.Previous(), offset);
            else if (record.IsAccepted)
                Keep(index, entry, RecordReader.Slices(entry.Data[cursor.BodyStart..], record, [], offset));
        }
    }

    private void TakePrepared(JournalEntry entry, IEnumerable<int> indexes)
    {
        foreach (var index in indexes)
        {
            var (at, previous, offset) = _commits[index]!;
            Keep(index, entry, RecordReader.PreparedSlices(entry, at, previous, offset));
        }
    }

    private void Keep(int index, JournalEntry entry, StreamSlice[] slices)
    {
        if (Array.Find(slices, slice => slice.Stream.Value == stream) is { } found && found.LastVersion == marks[index].Version
            && Interlocked.Add(ref _held, found.Encoded.Length) <= MostHeldBytes)
            _slices[index] = found.DetachedFrom(entry);
    }

    private sealed record Commit(Location PreparedAt, Location[] Previous, JournalOffset Offset);
}
