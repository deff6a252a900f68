namespace Daybook.Core.Log;

/// <summary>
/// Reads events from a book that may have no owner, oldest first, and skips the ranges that lack their types. One instance reads a limited
/// number of bytes, so a search costs the same in any large book.
/// </summary>
/// <param name="storage">The book.</param>
internal sealed class BoundedSearch(StoredBook storage)
{
    private const long MaxBytes = 32 << 20;
    private const int RecordsAtOnce = 256;

    /// <summary>What a batch counts for at least, because it may have read only summaries.</summary>
    private const int BatchBytes = 16 << 10;

    private static readonly JournalOffset s_noEnd = new(long.MaxValue);

    private long _bytes;

    /// <summary>Counts bytes that were read.</summary>
    /// <returns>False once the limit is exceeded.</returns>
    public bool Count(long bytes) => (_bytes += bytes) <= MaxBytes;

    /// <summary>Searches one journal after another.</summary>
    /// <param name="search">Returns whether to continue.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>False if a search has ended early, or a journal is damaged. Its owner reports the damage.</returns>
    public async ValueTask<bool> InAllAsync(Func<StoredJournal, ValueTask<bool>> search, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var journal in storage.ReadJournalsAsync(cancellationToken).Where(each => each.HasLedgers).ConfigureAwait(false))
            {
                if (!await search(journal).ConfigureAwait(false))
                    return false;
            }
            return true;
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchLedger or ErrorCode.Truncated)
        {
            return false;
        }
    }

    /// <summary>Finds an offset shortly before the first event that was written at or after a time.</summary>
    /// <returns>Null if the journal has no earlier event.</returns>
    public async ValueTask<JournalOffset?> FindEarlierAsync(StoredJournal journal, DateTimeOffset time, CancellationToken cancellationToken)
    {
        var low = journal.Start;
        if (!await IsEarlierAsync(low).ConfigureAwait(false))
            return null;
        var high = await JournalEnds.ConfirmedAsync(storage, journal.Partition, cancellationToken).ConfigureAwait(false);
        while (high.Value - low.Value > RecordsAtOnce)
        {
            var middle = new JournalOffset((low.Value + high.Value) / 2);
            if (await IsEarlierAsync(middle).ConfigureAwait(false))
                low = middle;
            else
                high = middle;
        }
        return low;

        async ValueTask<bool> IsEarlierAsync(JournalOffset offset)
        {
            var isEarlier = false;
            await VisitAsync(journal, offset, null, Stop, cancellationToken).ConfigureAwait(false);
            return isEarlier;

            bool Stop(RecordedEvent first)
            {
                isEarlier = first.Metadata.Time < time;
                return false;
            }
        }
    }

    /// <summary>Visits the committed events of one journal.</summary>
    /// <param name="journal">The journal.</param>
    /// <param name="from">Where to begin, unless the journal starts later.</param>
    /// <param name="types">The stored names of the events; null for all.</param>
    /// <param name="visit">Returns whether to continue.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>False if it has not reached the end.</returns>
    public async ValueTask<bool> VisitAsync(
        StoredJournal journal, JournalOffset from, IReadOnlySet<string>? types, Func<RecordedEvent, bool> visit,
        CancellationToken cancellationToken)
    {
        var filter = RangeFilter.Of(null, types, null, RangeTraits.None);
        var cursor = new FeedCursor(
            journal.Partition, journal.Reader, from > journal.Start ? from : journal.Start, new JournalSummaries(journal.Reader));
        await using var closing = cursor.ConfigureAwait(false);
        while (await cursor.ReadAsync(s_noEnd, RecordsAtOnce, withCopies: false, filter, cancellationToken).ConfigureAwait(false)
            is { } batch)
        {
            if (!batch.Events.Where(each => types?.Contains(each.Type) != false).All(visit)
                || !Count(Math.Max(BatchBytes, batch.StoredBytes)))
                return false;
        }
        return true;
    }
}
