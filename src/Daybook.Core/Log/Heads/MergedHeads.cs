namespace Daybook.Core.Log;

/// <summary>Goes through several runs of heads as if they were one.</summary>
internal sealed class MergedHeads
{
    private readonly List<HeadCursor> _cursors;
    private readonly List<HeadCursor> _current = [];

    private MergedHeads(List<HeadCursor> cursors) => _cursors = cursors;

    public ReadOnlySpan<byte> Key => _current[0].Key;

    /// <summary>The runs that have the key, newest first.</summary>
    public IReadOnlyList<HeadCursor> Current => _current;

    /// <summary>What the runs know together, if the key is that of a head.</summary>
    public StoredHead Head
    {
        get
        {
            var head = StoredHead.Read(_current[0].Value);
            for (var i = 1; i < _current.Count && !head.IsComplete; i++)
                head = head.Over(StoredHead.Read(_current[i].Value));
            return head;
        }
    }

    /// <param name="runs">Newest first.</param>
    /// <param name="from">The least key.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public static async ValueTask<MergedHeads> OpenAsync(IEnumerable<HeadRunReader> runs, byte[] from, CancellationToken cancellationToken)
    {
        var cursors = await HeadRuns.TogetherAsync(runs, run => HeadCursor.SeekAsync(run, from, cancellationToken).AsTask())
            .ConfigureAwait(false);
        return new([.. cursors.OfType<HeadCursor>()]);
    }

    public async ValueTask<bool> MoveNextAsync(CancellationToken cancellationToken)
    {
        foreach (var cursor in _current)
        {
            if (!await cursor.MoveNextAsync(cancellationToken).ConfigureAwait(false))
                _cursors.Remove(cursor);
        }
        FindLeast();
        return _current.Count > 0;
    }

    /// <summary>Writes the rest into one run.</summary>
    /// <param name="writer">The run.</param>
    /// <param name="start">The start of the journal. The places and milestones of truncated records are dropped.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask WriteAsync(HeadRunWriter writer, JournalOffset start, CancellationToken cancellationToken)
    {
        while (await MoveNextAsync(cancellationToken).ConfigureAwait(false))
        {
            var newest = _current[0];
            if (HeadKeys.IsHead(Key) && _current.Count > 1)
                writer.Add(Key, Head);
            else if (HeadKeys.IsHead(Key))
                writer.AddHead(Key, newest.Value.Span);
            else if (newest.Run.End >= start && HeadKeys.IsMilestone(Key))
                writer.AddMilestone(Key, newest.Value.Span);
            else if (newest.Run.End >= start)
                writer.AddPlaces(Key, newest.Value.Span);
            await writer.PaceAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private void FindLeast()
    {
        _current.Clear();
        foreach (var cursor in _cursors)
        {
            var order = _current.Count == 0 ? 0 : cursor.Key.SequenceCompareTo(Key);
            if (order < 0)
                _current.Clear();
            if (order <= 0)
                _current.Add(cursor);
        }
    }
}
