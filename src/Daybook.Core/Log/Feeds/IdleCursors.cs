namespace Daybook.Core.Log;

/// <summary>
/// The cursors of a feed between two reads. A reader that asks for what follows its last batch gets the cursor that read it, and nothing is
/// searched for. There are at most <see cref="Most"/>, and only one if more exceed <see cref="JournalReader.CacheBytes"/>.
/// Safe for many threads.
/// </summary>
internal sealed class IdleCursors(PartitionId partition, JournalReader journal, JournalSummaries? summaries)
{
    private const int Most = 8;

    private readonly Lock _lock = new();
    private readonly List<FeedCursor> _idle = []; // the one used last is the last
    private long _bytes;

    /// <summary>A cursor at an offset, for one read.</summary>
    public FeedCursor Take(JournalOffset from)
    {
        lock (_lock)
        {
            var at = _idle.FindLastIndex(cursor => cursor.Next == from && !cursor.IsOutdated);
            if (at < 0)
                return new FeedCursor(partition, journal, from, summaries);
            var found = _idle[at];
            _idle.RemoveAt(at);
            journal.IdleBytes = _bytes -= found.Bytes;
            return found;
        }
    }

    /// <summary>Keeps a cursor for the next read.</summary>
    public async ValueTask KeepAsync(FeedCursor cursor)
    {
        lock (_lock)
        {
            _idle.Add(cursor);
            journal.IdleBytes = _bytes += cursor.Bytes;
        }
        while (TakeExcess() is { } oldest)
            await oldest.DisposeAsync().ConfigureAwait(false);
    }

    private FeedCursor? TakeExcess()
    {
        lock (_lock)
        {
            if (_idle.Count <= (_bytes > journal.CacheBytes ? 1 : Most))
                return null;
            var oldest = _idle[0];
            _idle.RemoveAt(0);
            journal.IdleBytes = _bytes -= oldest.Bytes;
            return oldest;
        }
    }
}
