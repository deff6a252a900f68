using System.Collections.Concurrent;
using Daybook.BookKeeper.Metadata;
using Daybook.BookKeeper.Recovering;
using Daybook.Ledgers;

namespace Daybook.BookKeeper.Replication;

/// <summary>
/// Compares what the bookies of a ledger have with what its metadata assign to them. The metadata alone do not show that: a writer
/// continues without a bookie that it cannot replace (docs/design/bookkeeper.md#writing-without-a-spare-bookie), and a bookie may lose its
/// data.
/// </summary>
internal sealed class CopyAuditor(ClientServices services)
{
    /// <summary>An entry is acknowledged before its last copy is written, so a gap is checked again after this.</summary>
    private static readonly TimeSpan s_settling = TimeSpan.FromMilliseconds(500);

    /// <summary>For so long after a gap on a bookie was confirmed, its gaps in closed ledgers are believed at once.</summary>
    private static readonly TimeSpan s_confirmedFor = TimeSpan.FromMinutes(1);

    private readonly BookieInventory _inventory = new(services);
    private readonly ConcurrentDictionary<BookieId, long> _confirmed = new();

    /// <inheritdoc cref="ICopyChecker.CheckCopiesAsync"/>
    public async ValueTask<CopyCheck> CheckAsync(LedgerId ledger, bool readsAll, CancellationToken cancellationToken)
    {
        try
        {
            var found = await services.Metadata.ReadAsync(ledger, cancellationToken).ConfigureAwait(false);
            var check = await CheckAsync(found.Value, readsAll, cancellationToken).ConfigureAwait(false);
            if (check.Missing.Count == 0)
                return check;
            // Bookies drop a deleted ledger, and a writer that has replaced a bookie sends it nothing more.
            var now = await services.Metadata.ReadAsync(ledger, cancellationToken).ConfigureAwait(false);
            return now.Version == found.Version ? check : await CheckAsync(now.Value, readsAll, cancellationToken).ConfigureAwait(false);
        }
        catch (BookKeeperException e) when (e.Error == BookKeeperError.NoSuchLedgerMetadata)
        {
            return CopyCheck.Complete;
        }
    }

    /// <summary>Asks each bookie, or only one, about each of its fragments, up to the last acknowledged entry.</summary>
    public async Task<Holding[]> AskAsync(LedgerMetadata metadata, BookieId? only, bool readsAll, CancellationToken cancellationToken)
    {
        var bookies = metadata.Segments.SelectMany(segment => segment.Bookies).Distinct().Where(each => each == (only ?? each)).ToList();
        if (bookies.Count == 0)
            return [];
        var lac = await LacAsync(metadata, isRequired: only is not null, cancellationToken).ConfigureAwait(false);
        var fragments = bookies.SelectMany(bookie => Fragment.Of(metadata, bookie, lac));
        return await Task.WhenAll(fragments.Select(each => AskAsync(each, readsAll, cancellationToken))).ConfigureAwait(false);
    }

    private async Task<CopyCheck> CheckAsync(LedgerMetadata metadata, bool readsAll, CancellationToken cancellationToken)
    {
        var holdings = await AskAsync(metadata, only: null, readsAll, cancellationToken).ConfigureAwait(false);
        List<MissingCopies> missing = [.. holdings.Where(each => each.IsIncomplete).Select(each =>
            new MissingCopies(each.Fragment.Segment.First, each.Fragment.Bookie.Value, each.Missing, each.Failure is not null))];
        if (SmallLedger.IsShort(metadata) && holdings.Max(each => each.Fragment.Last.Value) + 1 is > 0 and var entries)
            missing.Add(new MissingCopies(new EntryId(0), Bookie: null, entries, IsUnreachable: false));
        return new CopyCheck(missing, holdings.Any(each => each.IsSampled));
    }

    private async Task<Holding> AskAsync(Fragment fragment, bool readsAll, CancellationToken cancellationToken)
    {
        var holding = await _inventory.AskAsync(fragment, readsAll, cancellationToken).ConfigureAwait(false);
        if (!holding.Lacking.Any())
            return holding;
        if (fragment.IsOpen || !_confirmed.TryGetValue(fragment.Bookie, out var at) || services.Time.GetElapsedTime(at) > s_confirmedFor)
        {
            await services.Scheduler.DelayAsync(s_settling, services.Time, cancellationToken).ConfigureAwait(false);
            holding = await _inventory.AskAsync(fragment, readsAll, cancellationToken).ConfigureAwait(false);
        }
        if (holding.Lacking.Any())
            _confirmed[fragment.Bookie] = services.Time.GetTimestamp();
        return holding;
    }

    /// <summary>Where all bookies are asked, an unknown LAC is no error: the ones that did not tell it are reported anyway.</summary>
    private async ValueTask<EntryId> LacAsync(LedgerMetadata metadata, bool isRequired, CancellationToken cancellationToken)
    {
        if (metadata.State == LedgerState.Closed)
            return metadata.LastEntry;
        try
        {
            return await LacReading.ReadAsync(services, metadata, LedgerCredentialsCheck.Resolve(metadata, null), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (BookKeeperException e) when (!isRequired && e.Error is BookKeeperError.NotEnoughBookies or BookKeeperError.Unauthorized)
        {
            return new EntryId(metadata.Current.First.Value - 1);
        }
    }
}
