using System.Globalization;
using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook;

/// <summary>The copies that are missing among the ledgers of a book, as the health check and the tool report them.</summary>
/// <param name="Ledgers">How many ledgers were checked.</param>
/// <param name="Missing">What they lack.</param>
/// <param name="IsSampled">Whether some bookie was asked for samples only.</param>
internal sealed record CopyAudit(int Ledgers, IReadOnlyList<(LedgerId Ledger, MissingCopies Copies)> Missing, bool IsSampled)
{
    private const int AtATime = 16;

    /// <summary>One clause for each bookie that lacks something, with the remedy.</summary>
    public IEnumerable<(string Subject, string Problem)> Findings => Missing.GroupBy(each => each.Copies.Bookie)
        .OrderBy(group => group.Key, StringComparer.Ordinal).Select(group =>
        {
            var (ledgers, entries) = (group.Select(each => each.Ledger).Distinct().Count(), group.Sum(each => each.Copies.Entries));
            var amount = string.Create(CultureInfo.InvariantCulture,
                $"{(IsSampled ? "at least " : "")}{entries:N0} entries in {ledgers:N0} ledgers");
            return group.Key is not { } bookie
                ? ("ledgers", $"were created on too few bookies: {amount} lack a copy. Run 'daybook ledgers replicate --recover-open'.")
                : ($"bookie {bookie}", group.Any(each => each.Copies.IsUnreachable)
                    ? $"is not responding, and should hold {amount}. Start it, or run 'daybook ledgers replicate {bookie}' if it is lost."
                    : $"lacks {amount}. Run 'daybook ledgers replicate'.");
        });

    /// <summary>The audit of the partitions that a process owns now; null if it owns none, or its store keeps no copies.</summary>
    public static Func<Task<CopyAudit>>? OfOwned(Book book)
    {
        if (book.Storage.Value is not { Replicas: ICopyChecker store } storage)
            return null;
        var owned = book.Partitions.Where(each => each.IsOwned).Select(each => each.Partition).ToHashSet();
        return owned.Count == 0 ? null : () => RunAsync(store, storage, owned.Contains, book.Closing);
    }

    /// <summary>Checks the journals and the recovery points of the given partitions.</summary>
    /// <exception cref="DaybookException">A manifest or the metadata of a ledger cannot be read.</exception>
    public static async Task<CopyAudit> RunAsync(
        ICopyChecker store, StoredBook book, Func<PartitionId, bool> includes, CancellationToken cancellationToken)
    {
        var all = await book.ListLedgersAsync(cancellationToken).ConfigureAwait(false);
        var ledgers = all.Where(each => includes(each.Partition)).Select(each => each.Ledger).ToList();
        var (missing, isSampled) = (new List<(LedgerId, MissingCopies)>(), false);
        foreach (var some in ledgers.Chunk(AtATime))
        {
            var checks = await Task.WhenAll(some.Select(each => store.CheckCopiesAsync(each, readsAll: false, cancellationToken).AsTask()))
                .ConfigureAwait(false);
            missing.AddRange(some.Zip(checks).SelectMany(each => each.Second.Missing.Select(copies => (each.First, copies))));
            isSampled |= checks.Any(check => check.IsSampled);
        }
        return new CopyAudit(ledgers.Count, missing, isSampled);
    }
}
