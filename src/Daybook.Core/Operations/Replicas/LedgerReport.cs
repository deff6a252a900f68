using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook.Core.Operations;

/// <summary>Where the copies of a ledger are, and which are missing. The tool and the dashboard each show their own view of it.</summary>
/// <param name="Ledger">Its id in the store.</param>
/// <param name="Fragments">Its fragments; none if it is not on bookies.</param>
/// <param name="Missing">The copies that cannot be read, by the first entry of their fragment.</param>
internal sealed record LedgerReport(LedgerId Ledger, IReadOnlyList<ReplicatedFragment> Fragments, ILookup<EntryId, MissingCopies> Missing)
{
    /// <summary>Its place in a journal, and the id that it had before any rewrite. Only <see cref="ReadAllAsync"/> sets it.</summary>
    public (int Partition, long First, LedgerId Id) Link { get; private init; }

    /// <summary>The ledgers of all journals, by partition and offset.</summary>
    public static async IAsyncEnumerable<LedgerReport> ReadAllAsync(
        StoredBook book, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var ledgers = await book.ListLedgersAsync(cancellationToken).ConfigureAwait(false);
        foreach (var (partition, ledger, link) in ledgers.OrderBy(each => each.Partition.Value))
        {
            if (link is null)
                continue; // a recovery point
            var report = await ReadAsync(book, ledger, readsAll: false, cancellationToken).ConfigureAwait(false);
            yield return report with { Link = (partition.Value, link.First.Value, link.Id) };
        }
    }

    /// <summary>Checks one ledger. Bookies that cannot list their entries are sampled, unless it <paramref name="readsAll"/>.</summary>
    public static async Task<LedgerReport> ReadAsync(StoredBook book, LedgerId ledger, bool readsAll, CancellationToken cancellationToken)
    {
        var fragments = book.Replicas is { } replicas ? await replicas.LocateAsync(ledger, cancellationToken).ConfigureAwait(false) : [];
        var copies = fragments.Count > 0 && book.Replicas is ICopyChecker checker
            ? await checker.CheckCopiesAsync(ledger, readsAll, cancellationToken).ConfigureAwait(false)
            : CopyCheck.Complete;
        return new LedgerReport(ledger, fragments, copies.Missing.ToLookup(each => each.First));
    }

    /// <summary>The bookies that lack entries of a fragment or do not answer.</summary>
    public IEnumerable<string> Lacking(ReplicatedFragment fragment) => Missing[fragment.First].Select(each => each.Bookie).OfType<string>();
}
