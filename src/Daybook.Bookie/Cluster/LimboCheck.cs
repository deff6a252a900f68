using System.Globalization;
using Daybook.BookKeeper;
using Daybook.BookKeeper.Metadata;
using Daybook.BookKeeper.Replication;
using Daybook.Bookie.Serving;

namespace Daybook.Bookie.Cluster;

/// <summary>
/// Decides whether a bookie that lost its data may leave limbo. Afterwards it answers "no such entry" again, which a recovery takes as
/// proof (S5). So it must have every entry that the metadata assign to it, and must not be in the last ensemble of an open ledger, of
/// which it may have acknowledged more than anybody knows.
/// </summary>
internal sealed class LimboCheck(ILedgerMetadataStore ledgers, LedgerService service, BookieId bookie)
{
    private const int MostNamed = 5;

    /// <exception cref="StartException">It may not.</exception>
    public async Task ExpectCompleteAsync(CancellationToken cancellationToken)
    {
        var problems = new List<string>();
        await foreach (var ledger in ledgers.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await ProblemOfAsync(ledger, cancellationToken).ConfigureAwait(false) is { } problem)
                problems.Add(problem);
        }
        if (problems.Count > 0)
            throw new StartException(
                $"bookie {bookie} cannot leave limbo: {string.Join(", ", problems.Take(MostNamed))}" +
                $"{(problems.Count > MostNamed ? $", and {problems.Count - MostNamed} more ledgers" : "")}. Start it without " +
                $"--clear-limbo, run 'replicate --lost {bookie} --recover-open', and then try again");
    }

    private async Task<string?> ProblemOfAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        try
        {
            var metadata = (await ledgers.ReadAsync(ledger, cancellationToken).ConfigureAwait(false)).Value;
            if (metadata.State != LedgerState.Closed && metadata.Current.Bookies.Contains(bookie))
                return $"ledger {ledger} is open on it";
            return Lacking(metadata) is > 0 and var lacking
                ? string.Create(CultureInfo.InvariantCulture, $"it is missing {lacking} entries of ledger {ledger}") : null;
        }
        catch (BookKeeperException e) when (e.Error == BookKeeperError.NoSuchLedgerMetadata)
        {
            return null;
        }
    }

    private long Lacking(LedgerMetadata metadata)
    {
        lock (service.Mutex)
        {
            var held = service.Table.Find(metadata.Ledger);
            return Fragment.Of(metadata, bookie).SelectMany(fragment => fragment.Entries())
                .LongCount(entry => held is null || !held.Entries.TryFind(entry, out _));
        }
    }
}
