using Daybook.BookKeeper.Clients;
using Daybook.BookKeeper.Metadata;
using Daybook.BookKeeper.Recovering;

namespace Daybook.BookKeeper.Replication;

/// <summary>Gives running bookies the entries that they lack, and ledgers that were created on too few bookies their further copies.
/// Only adds copies of acknowledged entries, so it may run beside writers, and may be stopped and repeated at any time.</summary>
internal sealed class LedgerRepair(ClientServices services, CopyAuditor auditor, BookieId? only, ReplicationOptions options)
{
    private readonly PatientMetadata _metadata = new(services);
    private readonly HashSet<LedgerId> _repaired = [];
    private readonly List<LedgerId> _open = [];
    private readonly ReplicationFailures _failures = new(services.Log);
    private long _entries;

    /// <summary>Does it for all ledgers of the cluster. Called once.</summary>
    /// <exception cref="BookKeeperException">The ledgers could not be listed.</exception>
    public async ValueTask<RepairReport> RunAsync(CancellationToken cancellationToken)
    {
        await foreach (var ledger in services.Metadata.ListAsync(cancellationToken).ConfigureAwait(false))
            await _failures.TryAsync(ledger, null, () => RepairAsync(ledger, cancellationToken)).ConfigureAwait(false);
        return new RepairReport(_repaired.Count, _entries, _open, _failures.All);
    }

    private async ValueTask RepairAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        var found = await _metadata.ReadAsync(ledger, cancellationToken).ConfigureAwait(false);
        var holdings = await auditor.AskAsync(found.Value, only, readsAll: true, cancellationToken).ConfigureAwait(false);
        if (NeedsClosing(found.Value, holdings))
        {
            if (options.RecoverOpenLedgers)
            {
                found = await LedgerRecovery.RecoverAsync(services, ledger, null, cancellationToken).ConfigureAwait(false);
                holdings = await auditor.AskAsync(found.Value, only, readsAll: true, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                _open.Add(ledger);
            }
        }
        foreach (var holding in holdings.Where(each => each.IsIncomplete))
            await _failures.TryAsync(ledger, holding.Fragment.Segment.First, () => RefillAsync(holding, cancellationToken))
                .ConfigureAwait(false);
        while (found.Value.State == LedgerState.Closed && SmallLedger.IsShort(found.Value))
            found = await WidenAsync(found, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The sizes of an open ledger cannot change, and nobody knows what a bookie in limbo had of its end.</summary>
    private static bool NeedsClosing(LedgerMetadata metadata, Holding[] holdings) => metadata.State != LedgerState.Closed
        && (SmallLedger.IsShort(metadata) || holdings.Any(each => each.IsInLimbo && each.Fragment.IsOpen));

    private ValueTask RefillAsync(Holding holding, CancellationToken cancellationToken) => holding.Failure is { } failure
        ? throw failure
        : CopyAsync(holding.Fragment, holding.Lacking, cancellationToken);

    /// <summary>Copies first, then names the further bookie by compare-and-set.</summary>
    /// <returns>The metadata now, whoever has written them.</returns>
    private async ValueTask<VersionedMetadata> WidenAsync(VersionedMetadata found, CancellationToken cancellationToken)
    {
        var (wider, ledger) = (SmallLedger.Widened(found.Value, services.Selection), found.Value.Ledger);
        foreach (var added in wider.Segments.Select(segment => segment.Bookies[^1]).Distinct())
        {
            if (!await BookieProbe.AnswersAsync(services, added, ledger).ConfigureAwait(false))
            {
                services.Selection.Unanswered(added);
                throw new BookKeeperException(BookKeeperError.BookieUnavailable,
                    "it was chosen for an additional copy, but does not respond",
                    ledger, bookie: added);
            }
            foreach (var fragment in Fragment.Of(wider, added).Where(each => each.Position == wider.Sizes.Ensemble - 1))
                await CopyAsync(fragment, fragment.Entries(), cancellationToken).ConfigureAwait(false);
        }
        return await _metadata.TryWriteAsync(wider, found.Version, cancellationToken).ConfigureAwait(false)
            ?? await _metadata.ReadAsync(ledger, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask CopyAsync(Fragment fragment, IEnumerable<EntryId> entries, CancellationToken cancellationToken)
    {
        var copy = new CopyMachine(fragment, LedgerCredentialsCheck.Resolve(fragment.Metadata, null), fragment.Bookie, entries);
        await BookieConversation.RunAsync(services, copy, cancellationToken).ConfigureAwait(false);
        _entries += copy.Copied;
        if (copy.Copied > 0)
            _repaired.Add(fragment.Metadata.Ledger);
    }
}
