namespace Daybook.Core.Log;

/// <summary>
/// The cursors of a feed between two reads. A reader that asks for what follows its last batch gets the cursor that read it, and nothing is
/// searched for. There are at most <see cref="Most"/>. Safe for many threads.
/// </summary>
internal sealed class IdleCursors(PartitionId partition, JournalReader journal, JournalSummaries? summaries)
{
    private const int Most = 8;

    private readonly Lock _lock = new();
    private readonly List<FeedCursor> _idle = []; // the one used last is the last

    /// <summary>A cursor at an offset, for one read.</summary>
    public FeedCursor Take(JournalOffset from)
    {
        lock (_lock)
        {
            var at = _idle.FindLastIndex(cursor => cursor.Next == from);
            if (at < 0)
                return new FeedCursor(partition, journal, from, summaries);
            var found = _idle[at];
            _idle.RemoveAt(at);
            return found;
        }
    }

    /// <summary>Keeps a cursor for the next read.</summary>
    public async ValueTask KeepAsync(FeedCursor cursor)
    {
        FeedCursor? oldest = null;
        lock (_lock)
        {
            _idle.Add(cursor);
            if (_idle.Count > Most)
            {
                oldest = _idle[0];
                _idle.RemoveAt(0);
            }
        }
        if (oldest is not null)
            await oldest.DisposeAsync().ConfigureAwait(false);
    }
}
