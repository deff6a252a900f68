namespace Daybook.Core.Log;

/// <summary>
/// Where the records of one ledger stand: at regular distances, the offset of an entry's first record. Made in memory of the entries that
/// are read, by any reader; nothing is stored. It has at most <see cref="MostSamples"/> samples (16 KiB), since their distance doubles
/// when there would be more. Safe for many threads.
/// </summary>
internal sealed class LedgerIndex
{
    private const int MostSamples = 1024;

    /// <summary>The number of entries that are faster read together than searched.</summary>
    private const int Near = 16;

    private static readonly Comparer<Sample> s_byOffset = Comparer<Sample>.Create((one, other) => one.First.CompareTo(other.First));
    private readonly Lock _lock = new();
    private readonly List<Sample> _samples = [];
    private volatile int _distance = 1;

    /// <summary>Notes where an entry begins; does next to nothing for most.</summary>
    public void Note(EntryId entry, JournalOffset first)
    {
        if ((entry.Value & (_distance - 1)) != 0)
            return;
        lock (_lock)
        {
            var at = CountUpTo(first);
            if (at > 0 && _samples[at - 1].First == first)
                return;
            _samples.Insert(at, new Sample(entry.Value, first));
            if (_samples.Count <= MostSamples)
                return;
            _distance *= 2;
            _samples.RemoveAll(sample => (sample.Entry & (_distance - 1)) != 0);
        }
    }

    /// <summary>Narrows the search for an offset down to a range of entries. Each entry holds a record at least, so none is further from a
    /// sample than the offset is.</summary>
    /// <param name="offset">The offset.</param>
    /// <param name="last">The last entry of the ledger.</param>
    /// <returns>An entry that begins at or before the offset, and one that begins after it or is the first that does not exist.</returns>
    public (long Low, long High) Around(JournalOffset offset, EntryId last)
    {
        lock (_lock)
        {
            var after = CountUpTo(offset);
            var (low, high) = (0L, last.Value + 1);
            if (after > 0 && _samples[after - 1] is var before)
                (low, high) = (before.Entry, Math.Min(high, before.Entry + (offset.Value - before.First.Value) + 1));
            if (after < _samples.Count && _samples[after] is var next)
                (low, high) = (Math.Max(low, next.Entry - (next.First.Value - offset.Value)), Math.Min(high, next.Entry));
            return (low, high);
        }
    }

    /// <summary>An entry to look at next, between two others; null when they are so close that reading on from the first is
    /// cheaper.</summary>
    public long? Between(long low, long high)
    {
        var distance = Math.Max(_distance, Near);
        var steps = (high - low + (2 * distance) - 1) / (2 * distance);
        return high - low > distance ? (low & -distance) + (steps * distance) : null;
    }

    private int CountUpTo(JournalOffset offset)
    {
        if (_samples.Count > 0 && _samples[^1].First <= offset)
            return _samples.Count;
        var found = _samples.BinarySearch(new Sample(0, offset), s_byOffset);
        return found >= 0 ? found + 1 : ~found;
    }

    private readonly record struct Sample(long Entry, JournalOffset First);
}
