using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook.Cli.Ledgers;

/// <summary>A ledger, as <c>daybook ledgers list --json</c> shows it.</summary>
/// <param name="Partition">The partition whose journal it is part of.</param>
/// <param name="Ledger">Its id.</param>
/// <param name="First">The offset of its first record.</param>
/// <param name="Entries">How many entries are known to be confirmed.</param>
/// <param name="IsClosed">Whether its end is fixed.</param>
/// <param name="Bookies">The bookies that hold copies; null where it is in a folder or an under-store.</param>
/// <param name="Gone">Those of them that are not running.</param>
/// <param name="MissingCopies">How many copies of entries cannot be read; null where it is not on bookies.</param>
internal sealed record LedgerReport(
    int Partition, long Ledger, long First, long Entries, bool IsClosed, IReadOnlyList<string>? Bookies, IReadOnlyList<string>? Gone,
    long? MissingCopies)
{
    /// <summary>The ledgers of all journals, by partition and offset.</summary>
    /// <param name="book">The book.</param>
    /// <param name="own">Its ledger store without the tiers.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async Task<List<LedgerReport>> ReadAllAsync(StoredBook book, ILedgerStore own, CancellationToken cancellationToken)
    {
        var found = new List<LedgerReport>();
        foreach (var (partition, ledger, offset) in await book.ListLedgersAsync(cancellationToken).ConfigureAwait(false))
        {
            if (offset is not { } first)
                continue; // a recovery point
            var reader = await book.Ledgers.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
            var fragments = await FragmentReport.ReadAsync(own, ledger, readsAll: false, cancellationToken).ConfigureAwait(false);
            found.Add(new LedgerReport(partition.Value, ledger.Value, first.Value, reader.LastAddConfirmed.Value + 1, reader.IsClosed,
                fragments?.SelectMany(each => each.Bookies).Distinct().ToList(),
                fragments?.SelectMany(each => each.Gone).Distinct().ToList(), fragments?.Sum(each => each.MissingCopies)));
        }
        return [.. found.OrderBy(each => each.Partition).ThenBy(each => each.First)];
    }
}
