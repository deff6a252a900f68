using System.Collections.Concurrent;
using Daybook.BookKeeper.Recovering;
using Daybook.BookKeeper.Wire;

namespace Daybook.BookKeeper.Replication;

/// <summary>What a bookie lacks of a fragment.</summary>
/// <param name="Fragment">The fragment, with the bookie's position.</param>
/// <param name="Lacking">The entries that it did not list or return, ascending; may be enumerated more than once.</param>
internal sealed record Holding(Fragment Fragment, IEnumerable<EntryId> Lacking)
{
    /// <summary>Why the bookie could not be asked; null when it answered.</summary>
    public BookKeeperException? Failure { get; init; }

    /// <summary>Whether only some entries were asked for.</summary>
    public bool IsSampled { get; init; }

    /// <summary>Whether the bookie has lost its data, and with them any fence.</summary>
    public bool IsInLimbo { get; init; }

    public long Missing => Failure is null ? Lacking.LongCount() : Fragment.Count;

    /// <summary>An open ledger may have entries that nobody could count, so an unreachable bookie at its end always counts.</summary>
    public bool IsIncomplete => Failure is null ? Lacking.Any() : Fragment.Count > 0 || Fragment.IsOpen;
}

/// <summary>Asks bookies which entries they have: by one request for their list, or else by reading the entries.</summary>
/// <remarks>Apache's <c>DbLedgerStorage</c> cannot list entries, and does not answer that request at all. Such a bookie, like one that
/// hangs, is remembered for a while, so that it does not cost a timeout for each ledger.</remarks>
internal sealed class BookieInventory(ClientServices services)
{
    /// <summary>How many entries of a fragment are read as a sample, beside the last one.</summary>
    public const int SampleSize = 32;

    private static readonly TimeSpan s_unlistedFor = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<BookieId, long> _silent = new();
    private readonly ConcurrentDictionary<BookieId, long> _unlisted = new();

    /// <param name="fragment">What the bookie should have.</param>
    /// <param name="readsAll">Whether a bookie without a list is asked for every entry, or for a sample.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<Holding> AskAsync(Fragment fragment, bool readsAll, CancellationToken cancellationToken)
    {
        var (bookie, ledger) = (fragment.Bookie, fragment.Metadata.Ledger);
        var status = IsRecent(_silent, bookie, services.Options.ReadTimeout) ? BookieStatus.TimedOut
            : await PingAsync(bookie, cancellationToken).ConfigureAwait(false);
        if (status < 0 || status == BookieStatus.Unauthorized)
            return new Holding(fragment, []) { Failure = BookieErrors.Of(status, isWrite: false, ledger, null, bookie) };
        if (!IsRecent(_unlisted, bookie, s_unlistedFor))
        {
            (status, var listed) = await services.Bookies.ListEntriesAsync(bookie, ledger).WaitAsync(cancellationToken)
                .ConfigureAwait(false);
            if ((status == BookieStatus.NoLedger ? EntryListing.Empty : listed) is { } held)
                return new Holding(fragment, held.HasRun(fragment.Segment.First, fragment.Last) ? [] : held.Lacking(fragment.Entries()));
        }
        var holding = await ReadAsync(fragment, readsAll, cancellationToken).ConfigureAwait(false);
        if (status == BookieStatus.TimedOut && holding.Failure is null)
            _unlisted[bookie] = services.Time.GetTimestamp();
        return holding with { IsInLimbo = status == BookieStatus.UnknownLedgerState };
    }

    private async Task<BookieStatus> PingAsync(BookieId bookie, CancellationToken cancellationToken)
    {
        var (status, _, _) = await services.Bookies.InfoAsync(bookie).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (status == BookieStatus.TimedOut)
            _silent[bookie] = services.Time.GetTimestamp();
        return status;
    }

    private async Task<Holding> ReadAsync(Fragment fragment, bool readsAll, CancellationToken cancellationToken)
    {
        var isSampled = !readsAll && fragment.Count > SampleSize;
        var probe = new ProbeMachine(fragment, isSampled ? SampleOf(fragment) : fragment.Entries());
        try
        {
            await BookieConversation.RunAsync(services, probe, cancellationToken).ConfigureAwait(false);
        }
        catch (BookKeeperException e)
        {
            return new Holding(fragment, []) { Failure = e };
        }
        probe.Lacking.Sort();
        return new Holding(fragment, probe.Lacking) { IsSampled = isSampled };
    }

    /// <summary>Entries at equal distances, the first and the last among them.</summary>
    private static IEnumerable<EntryId> SampleOf(Fragment fragment)
    {
        var (first, last) = (fragment.Segment.First.Value, fragment.Last.Value);
        var end = fragment.Entries(new EntryId(Math.Max(first, last - fragment.Metadata.Sizes.Ensemble))).TakeLast(1);
        return Enumerable.Range(0, SampleSize)
            .SelectMany(i => fragment.Entries(new EntryId(first + (last - first) * i / SampleSize)).Take(1)).Concat(end).Distinct();
    }

    private bool IsRecent(ConcurrentDictionary<BookieId, long> times, BookieId bookie, TimeSpan within) =>
        times.TryGetValue(bookie, out var at) && services.Time.GetElapsedTime(at) < within;
}
