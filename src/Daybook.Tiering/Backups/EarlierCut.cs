using Daybook.Core.Log;

namespace Daybook.Tiering.Backups;

/// <summary>
/// Finds the latest state of a backup that has nothing after a position or a time. Where one journal has a record of a transaction that
/// needs one which another journal would lose (<see cref="CausalCut"/>), both lose it: a transaction is there as a whole or not at all.
/// </summary>
/// <param name="journals">The journals of the backup; null for partitions that have none.</param>
/// <param name="ends">Where they end.</param>
internal sealed class EarlierCut(IReadOnlyList<JournalReader?> journals, IReadOnlyList<long> ends)
{
    /// <summary>For a position that does not lie beyond the end.</summary>
    public ValueTask<JournalOffset[]> AtAsync(BookPosition position, CancellationToken cancellationToken) =>
        CloseAsync(Array.ConvertAll(position.Places.ToArray(), place => place.Next), cancellationToken);

    /// <summary>For a time; each journal ends before its first command that was decided later.</summary>
    public async ValueTask<JournalOffset[]> AtAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        var cut = new JournalOffset[ends.Count];
        for (var i = 0; i < cut.Length; i++)
        {
            var from = journals[i] is { } journal ? await LedgerAtAsync(journal, time, cancellationToken).ConfigureAwait(false) : default;
            cut[i] = await FirstAsync(i, from, new JournalOffset(ends[i]), record => CausalCut.TimeOf(record) > time,
                cancellationToken).ConfigureAwait(false)
                ?? new JournalOffset(ends[i]);
        }
        return await CloseAsync(cut, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<JournalOffset[]> CloseAsync(JournalOffset[] cut, CancellationToken cancellationToken)
    {
        var lost = new HashSet<(TransactionId, int)>();
        for (var i = 0; i < cut.Length; i++)
            await LoseAsync(lost, i, cut[i], new JournalOffset(ends[i]), cancellationToken).ConfigureAwait(false);
        for (var isClosed = lost.Count == 0; !isClosed;)
        {
            isClosed = true;
            for (var i = 0; i < cut.Length; i++)
            {
                if (await FirstAsync(i, default, cut[i], NeedsLost, cancellationToken).ConfigureAwait(false) is not { } first)
                    continue;
                await LoseAsync(lost, i, first, cut[i], cancellationToken).ConfigureAwait(false);
                (cut[i], isClosed) = (first, false);
            }
        }
        return cut;

        bool NeedsLost(RecordCursor record) => CausalCut.StepOf(record) is var (transaction, step)
            && lost.Contains((transaction, step - 1));
    }

    private async ValueTask LoseAsync(HashSet<(TransactionId, int)> lost, int partition, JournalOffset from, JournalOffset end,
        CancellationToken cancellationToken) =>
        await FirstAsync(partition, from, end, record =>
        {
            if (CausalCut.StepOf(record) is { } step)
                lost.Add(step);
            return false;
        }, cancellationToken).ConfigureAwait(false);

    /// <summary>The first record of a part of a journal that has a property; null for none.</summary>
    private async ValueTask<JournalOffset?> FirstAsync(
        int partition, JournalOffset from, JournalOffset end, Predicate has, CancellationToken cancellationToken)
    {
        if (journals[partition] is not { } journal)
            return null;
        from = from < journal.Manifest.Start ? journal.Manifest.Start : from;
        await foreach (var entry in journal.ReadAsync(from, end, cancellationToken).ConfigureAwait(false))
        {
            if (First(entry, from, end, has) is { } found)
                return found;
        }
        return null;
    }

    private static JournalOffset? First(JournalEntry entry, JournalOffset from, JournalOffset end, Predicate has)
    {
        var offset = entry.Frame.First;
        for (var record = entry.Records; record.MoveNext() && offset < end; offset = offset.Plus(1))
        {
            if (offset >= from && has(record))
                return offset;
        }
        return null;
    }

    /// <summary>The start of the last ledger that begins with a command of before a time.</summary>
    private static async ValueTask<JournalOffset> LedgerAtAsync(JournalReader journal, DateTimeOffset time,
        CancellationToken cancellationToken)
    {
        foreach (var link in journal.Manifest.Ledgers.Reverse())
        {
            var reader = await journal.OpenAsync(link.Id, cancellationToken).ConfigureAwait(false);
            if (reader.LastAddConfirmed < new EntryId(0))
                continue;
            var entry = JournalReader.Verified(link.Id, await reader.ReadAsync(new EntryId(0), cancellationToken).ConfigureAwait(false));
            if (First(entry, default, entry.Frame.Next, record => CausalCut.TimeOf(record) is not null) is { } first
                && First(entry, first, first.Plus(1), record => CausalCut.TimeOf(record) <= time) is not null)
                return link.First;
        }
        return journal.Manifest.Start;
    }

    private delegate bool Predicate(RecordCursor record);
}
