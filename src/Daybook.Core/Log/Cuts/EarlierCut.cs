namespace Daybook.Core.Log;

/// <summary>
/// Finds the latest state of a book that has nothing after a position or a time. If a record needs one that another journal would lose,
/// it is dropped too, so a transaction is included as a whole or not at all.
/// </summary>
/// <param name="journals">The journals; null for partitions that have none.</param>
/// <param name="ends">Where they end.</param>
internal sealed class EarlierCut(IReadOnlyList<JournalReader?> journals, IReadOnlyList<long> ends)
{
    /// <summary>A transaction carries the time of its decision, so its records may follow those of later commands by this much.</summary>
    private static readonly TimeSpan s_longestVote = TimeSpan.FromMinutes(1);

    /// <summary>For a position that is not beyond the end.</summary>
    public ValueTask<JournalOffset[]> AtAsync(BookPosition position, CancellationToken cancellationToken) =>
        CloseAsync(Array.ConvertAll(position.Places.ToArray(), place => place.Next), cancellationToken);

    /// <summary>For a time; each journal ends before its first command that was decided later.</summary>
    public async ValueTask<JournalOffset[]> AtAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        var cut = new JournalOffset[ends.Count];
        for (var i = 0; i < cut.Length; i++)
        {
            var from = journals[i] is { } journal ? await LedgerAtAsync(journal, time, cancellationToken).ConfigureAwait(false) : default;
            cut[i] = await FirstAsync(i, from, new JournalOffset(ends[i]), record => record.Time > time, cancellationToken)
                .ConfigureAwait(false);
        }
        return await CloseAsync(cut, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Moves the offsets back until no record before them needs one after them.</summary>
    private async ValueTask<JournalOffset[]> CloseAsync(JournalOffset[] cut, CancellationToken cancellationToken)
    {
        var lost = new HashSet<(TransactionId, TransactionStep)>();
        for (var i = 0; i < cut.Length; i++)
            await LoseAsync(i, cut[i], new JournalOffset(ends[i])).ConfigureAwait(false);
        for (var isClosed = lost.Count == 0; !isClosed;)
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

    /// <summary>The start of the last ledger that no command decided after a time can precede.</summary>
    private static async ValueTask<JournalOffset> LedgerAtAsync(JournalReader journal, DateTimeOffset time,
        CancellationToken cancellationToken)
    {
        foreach (var link in journal.Manifest.Ledgers.Reverse())
        {
            var reader = await journal.OpenAsync(link.Id, cancellationToken).ConfigureAwait(false);
            if (reader.LastAddConfirmed < new EntryId(0))
                continue;
            var entry = JournalReader.Verified(link.Id, await reader.ReadAsync(new EntryId(0), cancellationToken).ConfigureAwait(false));
            if (time - entry.FirstTime() >= s_longestVote)
                return link.First;
        }
        return journal.Manifest.Start;
    }
}
