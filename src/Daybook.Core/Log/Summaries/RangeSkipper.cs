namespace Daybook.Core.Log;

/// <summary>
/// Moves a cursor past the ranges that a filter rules out, and keeps it from reading ahead into them. Where a summary is missing or cannot
/// be read, the cursor scans. It holds one block of summaries. One user at a time.
/// </summary>
internal sealed class RangeSkipper(JournalSummaries summaries, JournalCursor cursor)
{
    /// <summary>Reading through this many unwanted ranges is cheaper than another request to the store.</summary>
    private const int MostBridged = 2;

    private List<RangeSummary> _ranges = [];
    private SummaryReader? _reader;
    private JournalOffset _unreadableEnd;
    private (RangeFilter? Filter, JournalOffset End) _wanted;

    /// <summary>Skips within one block at most.</summary>
    /// <param name="filter">What the reader needs.</param>
    /// <param name="end">The cursor is not moved beyond it. The records before it must be durable if the summaries are an owner's.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>False if the next entry must be read.</returns>
    public async ValueTask<bool> TrySkipAsync(RangeFilter filter, JournalOffset end, CancellationToken cancellationToken)
    {
        if ((filter == _wanted.Filter && cursor.Next < _wanted.End) || cursor.Next < _unreadableEnd
            || cursor.Next < summaries.Journal.Manifest.Start) // the cursor reports the truncation
            return false;
        var at = RangeSummary.IndexIn(_ranges, cursor.Next);
        if (at < 0 || (filter.NeedsTenants && _ranges[at].Keys.Tenants is null))
            at = RangeSummary.IndexIn(_ranges = await LoadAsync(filter, cancellationToken).ConfigureAwait(false), cursor.Next);
        if (at < 0)
            return false;
        var stop = at;
        while (stop < _ranges.Count && _ranges[stop].End <= end && !filter.Matches(_ranges[stop].Keys))
            stop++;
        if (stop == at)
        {
            Want(filter, at);
            return false;
        }
        var last = _ranges[stop - 1];
        await cursor.SkipAsync(last.End, last.Ledger, new EntryId(last.LastEntry + 1L)).ConfigureAwait(false);
        return true;
    }

    /// <summary>Has the cursor read a range together with the wanted ones that follow closely in its ledger.</summary>
    private void Want(RangeFilter filter, int at)
    {
        var (first, last) = (_ranges[at], at);
        for (var i = at + 1; i < _ranges.Count && i - last <= MostBridged + 1 && _ranges[i].Ledger == first.Ledger; i++)
        {
            if (filter.Matches(_ranges[i].Keys))
                last = i;
        }
        _wanted = (filter, _ranges[last].End);
        cursor.Expect(first.Ledger, new EntryId(first.FirstEntry), new EntryId(_ranges[last].LastEntry));
    }

    private async ValueTask<List<RangeSummary>> LoadAsync(RangeFilter filter, CancellationToken cancellationToken)
    {
        if (summaries.Recent?.Find(cursor.Next) is { } recent) // first, because they leave only once they are stored
            return recent;
        while (summaries.Covering(cursor.Next) is { } ledger)
        {
            try
            {
                if (_reader?.Ledger != ledger)
                    _reader = await SummaryReader.OpenAsync(summaries.Journal.Store, ledger, cancellationToken).ConfigureAwait(false);
                return await _reader.ReadAsync(cursor.Next, filter.NeedsTenants, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e)
            {
                if (await summaries.WasReplacedAsync(ledger, e, cancellationToken).ConfigureAwait(false))
                    continue;
                _unreadableEnd = ledger.End;
                break;
            }
        }
        return [];
    }
}
