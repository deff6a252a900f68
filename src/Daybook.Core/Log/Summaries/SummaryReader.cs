using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Reads the blocks of a <see cref="SummaryLedger"/>. One user at a time.</summary>
internal sealed class SummaryReader(SummaryLedger ledger, ILedgerReader reader)
{
    private long _next; // the block that is probably wanted next

    public SummaryLedger Ledger => ledger;

    public static async ValueTask<SummaryReader> OpenAsync(ILedgerStore store, SummaryLedger ledger, CancellationToken cancellationToken) =>
        new(ledger, await store.OpenAsync(ledger.Ledger, cancellationToken).ConfigureAwait(false));

    /// <summary>The ranges of the block that has an offset, which must lie within the ledger's bounds.</summary>
    public async ValueTask<List<RangeSummary>> ReadAsync(JournalOffset offset, bool withTenants, CancellationToken cancellationToken)
    {
        var (low, high) = (0L, (reader.LastAddConfirmed.Value + 1) / 2);
        for (var block = Math.Min(_next, high - 1); low < high; block = (low + high) / 2)
        {
            var entry = await EntryAsync(2 * block, cancellationToken).ConfigureAwait(false);
            if (offset < entry.Frame.First)
                high = block;
            else if (offset >= entry.Frame.Next)
                low = block + 1;
            else
                return await DecodeAsync(entry, withTenants, cancellationToken).ConfigureAwait(false);
        }
        throw SummaryBlock.Damaged(ledger.Ledger, $"no block has offset {offset}");
    }

    private async ValueTask<List<RangeSummary>> DecodeAsync(JournalEntry entry, bool withTenants, CancellationToken cancellationToken)
    {
        var ranges = SummaryBlock.ReadRanges(entry);
        if (withTenants)
            SummaryBlock.ReadTenants(await EntryAsync(entry.Entry + 1L, cancellationToken).ConfigureAwait(false), ranges);
        _next = (entry.Entry / 2) + 1;
        ranges.RemoveAll(range => range.From >= ledger.End);
        if (ranges[^1].End > ledger.End) // the journal was cut there, and continues in another ledger
            ranges[^1] = ranges[^1] with { End = ledger.End };
        return ranges;
    }

    private async ValueTask<JournalEntry> EntryAsync(long entry, CancellationToken cancellationToken) =>
        JournalReader.Verified(ledger.Ledger, await reader.ReadAsync(new EntryId(entry), cancellationToken).ConfigureAwait(false));
}
