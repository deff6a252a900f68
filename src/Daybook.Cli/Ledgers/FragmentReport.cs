using Daybook.Ledgers;

namespace Daybook.Cli.Ledgers;

/// <summary>A run of entries on the same bookies, as <c>daybook ledgers show --json</c> shows it.</summary>
/// <param name="First">Its first entry.</param>
/// <param name="Bookies">The bookies that hold copies.</param>
/// <param name="Gone">Those of them that are not running.</param>
/// <param name="Lacking">Those that are registered, but lack entries or do not answer.</param>
/// <param name="MissingCopies">How many copies of entries cannot be read, on all of them together.</param>
internal sealed record FragmentReport(
    long First, IReadOnlyList<string> Bookies, IReadOnlyList<string> Gone, IReadOnlyList<string> Lacking, long MissingCopies)
{
    /// <summary>Locates the fragments of a ledger and checks their copies.</summary>
    /// <param name="store">The book's own ledger store.</param>
    /// <param name="ledger">The ledger.</param>
    /// <param name="readsAll">Whether to read every entry from bookies that cannot list theirs, instead of samples.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>Null for a ledger that is not on bookies.</returns>
    public static async Task<List<FragmentReport>?> ReadAsync(
        ILedgerStore store, LedgerId ledger, bool readsAll, CancellationToken cancellationToken)
    {
        if (store is not (IReplicatedLedgers replicas and ICopyChecker checker)
            || await replicas.LocateAsync(ledger, cancellationToken).ConfigureAwait(false) is not { Count: > 0 } fragments)
            return null;
        var missing = (await checker.CheckCopiesAsync(ledger, readsAll, cancellationToken).ConfigureAwait(false)).Missing
            .ToLookup(each => each.First);
        return [.. fragments.Select(each => new FragmentReport(each.First.Value, each.Ensemble, each.Gone,
            [.. missing[each.First].Select(copies => copies.Bookie).OfType<string>().Except(each.Gone)],
            missing[each.First].Sum(copies => copies.Entries)))];
    }
}
