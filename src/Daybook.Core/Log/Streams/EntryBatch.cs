using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// Reads entries of a journal concurrently, so that a store can serve them with one request. It reads ahead of need, so it skips an entry
/// that cannot be read: whoever needs that one reads it again, and gets the error. One instance serves one operation.
/// </summary>
internal sealed class EntryBatch(JournalReader journal)
{
    /// <summary>From this many entries on, neighbors are read as a range.</summary>
    private const int LeastInRange = 8;

    private int _reads;
    private volatile bool _isUnavailable;

    /// <summary>How many single entries and ranges were requested.</summary>
    public int Reads => _reads;

    /// <summary>Whether the store has failed in a way that may last, so that reading ahead would only add to the wait.</summary>
    public bool IsUnavailable => _isUnavailable;

    /// <summary>Passes each entry on as it arrives, on any thread, and keeps none.</summary>
    public async Task ReadAsync(
        IEnumerable<(LedgerId Ledger, uint Entry)> entries, Action<JournalEntry> visit, CancellationToken cancellationToken)
    {
        var ledgers = entries.GroupBy(entry => entry.Ledger, entry => entry.Entry).ToArray();
        var readers = await Task.WhenAll(Start(ledgers.Select(ledger => OpenAsync(ledger.Key, cancellationToken)))).ConfigureAwait(false);
        var reads =
            from opened in ledgers.Zip(readers)
            where opened.Second is not null
            from range in RangesOf([.. opened.First])
            select ReadAsync(opened.First.Key, opened.Second!, range, visit, cancellationToken);
        await Task.WhenAll(Start(reads)).ConfigureAwait(false);
    }

    private static T[] Start<T>(IEnumerable<T> calls)
    {
        using var burst = CallBurst.Begin();
        return [.. calls];
    }

    private static IEnumerable<(uint First, uint Last)> RangesOf(uint[] entries) =>
        entries.Length >= LeastInRange && entries.Max() - entries.Min() < 2 * entries.Length
            ? [(entries.Min(), entries.Max())]
            : entries.Select(entry => (entry, entry));

    /// <returns>Null for a ledger that is not part of the journal, or cannot be opened.</returns>
    private async Task<ILedgerReader?> OpenAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        try
        {
            return await journal.FindLinkAsync(ledger, cancellationToken).ConfigureAwait(false) is null
                ? null
                : await journal.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e)
        {
            Note(e);
            return null;
        }
    }

    private async Task ReadAsync(
        LedgerId ledger, ILedgerReader reader, (uint First, uint Last) range, Action<JournalEntry> visit, CancellationToken token)
    {
        Interlocked.Increment(ref _reads);
        try
        {
            if (range.First == range.Last)
            {
                visit(JournalReader.Verified(ledger, await reader.ReadAsync(new EntryId(range.First), token).ConfigureAwait(false)));
                return;
            }
            await foreach (var entry in reader.ReadAsync(new EntryId(range.First), new EntryId(range.Last), token).ConfigureAwait(false))
                visit(JournalReader.Verified(ledger, entry));
        }
        catch (DaybookException e)
        {
            Note(e);
        }
    }

    private void Note(DaybookException failure)
    {
        if (failure.IsTransient)
            _isUnavailable = true;
    }
}
