namespace Daybook.Core.Log;

/// <summary>
/// Finds the latest state of a book that has nothing after a position or a time. If a record needs one that another journal would lose,
/// it is dropped too, so a transaction is included as a whole or not at all.
/// </summary>
/// <param name="journals">The journals; null for partitions that have none.</param>
/// <param name="ends">Where they end.</param>
internal sealed class EarlierCut(IReadOnlyList<JournalReader?> journals, IReadOnlyList<long> ends)
{
    /// <summary>A time by which all records had been written.</summary>
    public DateTimeOffset Taken { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>For a position that is not beyond the end.</summary>
    public ValueTask<JournalOffset[]> AtAsync(BookPosition position, CancellationToken cancellationToken) =>
        CloseAsync(Array.ConvertAll(position.Places.ToArray(), place => place.Next), cancellationToken);

    /// <summary>For a time; each journal ends before its first command that was written later.</summary>
    public async ValueTask<JournalOffset[]> AtAsync(DateTimeOffset time, CancellationToken cancellationToken) =>
        await CloseAsync(await OffsetsAtAsync(time, cancellationToken).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);

    /// <summary>Where each journal first passes a time, without regard to transactions.</summary>
    public async ValueTask<JournalOffset[]> OffsetsAtAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        var offsets = new JournalOffset[ends.Count];
        for (var i = 0; i < offsets.Length; i++)
            offsets[i] = await OffsetAtAsync(i, time, cancellationToken).ConfigureAwait(false);
        return offsets;
    }

    /// <summary>A record that is dated ahead stays only if a later one shows that it was written in time.</summary>
    private async ValueTask<JournalOffset> OffsetAtAsync(int partition, DateTimeOffset time, CancellationToken cancellationToken)
    {
        var (clock, end) = (new JournalClock(time > Taken ? time : Taken), new JournalOffset(ends[partition]));
        JournalOffset? ahead = null;
        await foreach (var (offset, stamp, _) in ReadAsync(partition, default, end, cancellationToken).ConfigureAwait(false))
        {
            var order = stamp is null ? StampOrder.Behind : clock.Add(stamp.Value);
            if (order == StampOrder.InOrder && stamp > time)
                return ahead ?? offset;
            if (order != StampOrder.Behind)
                ahead = order == StampOrder.Ahead ? ahead ?? offset : null;
        }
        return ahead ?? end;
    }

    /// <summary>Moves the offsets back until no record before them needs one after them.</summary>
    private async ValueTask<JournalOffset[]> CloseAsync(JournalOffset[] cut, CancellationToken cancellationToken)
    {
        var lost = new StepSet();
        for (var i = 0; i < cut.Length; i++)
            await LoseAsync(i, cut[i], new JournalOffset(ends[i])).ConfigureAwait(false);
        for (var isClosed = lost.IsEmpty; !isClosed;)
        {
            isClosed = true;
            for (var i = 0; i < cut.Length; i++)
            {
                var first = await FirstAsync(i, default, cut[i], NeedsLost, cancellationToken).ConfigureAwait(false);
                if (first == cut[i])
                    continue;
                await LoseAsync(i, first, cut[i]).ConfigureAwait(false);
                (cut[i], isClosed) = (first, false);
            }
        }
        return cut;

        bool NeedsLost(CutRecord record) => record.Needs is { } needed && lost.Contains(needed);

        async ValueTask LoseAsync(int partition, JournalOffset from, JournalOffset end)
        {
            await foreach (var record in ReadAsync(partition, from, end, cancellationToken).ConfigureAwait(false))
            {
                if (record.Step.Kind is not (TransactionStep.None or TransactionStep.Aborted))
                    lost.Add(record.Step);
            }
        }
    }

    /// <summary>The offset of the first record in a range that matches; the end of the range if none does.</summary>
    private ValueTask<JournalOffset> FirstAsync(
        int partition, JournalOffset from, JournalOffset end, Func<CutRecord, bool> matches, CancellationToken cancellationToken) =>
        ReadAsync(partition, from, end, cancellationToken).Where(matches).Select(record => record.Offset)
            .FirstOrDefaultAsync(end, cancellationToken);

    private IAsyncEnumerable<CutRecord> ReadAsync(int partition, JournalOffset from, JournalOffset end,
        CancellationToken cancellationToken) => journals[partition] is { } journal
        ? CutRecord.ReadAsync(journal, from, end, cancellationToken)
        : AsyncEnumerable.Empty<CutRecord>();
}
