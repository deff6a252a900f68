using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Tiering.Backups;

namespace Daybook.Tiering.Promotion;

/// <summary>The stores that a book is promoted to, taken for one attempt. Until the book is complete, a mark stands in for its id. On a
/// cluster, an attempt removes what an earlier one for the same book has left; a lease protects one that still runs.</summary>
/// <param name="Ledgers">Takes the book's ledgers.</param>
/// <param name="Mark">The version of the mark.</param>
/// <param name="Lease">Held during the attempt; null where attempts cannot be repeated.</param>
internal sealed record PromotionTarget(IncomingLedgers Ledgers, long Mark, ILease? Lease) : IAsyncDisposable
{
    private const string LeaseName = "promotion";

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the place is not empty.</exception>
    public static async ValueTask<PromotionTarget> TakeAsync(
        ILedgerStore ledgers, ICoordinator coordinator, Guid book, CancellationToken cancellationToken)
    {
        ledgers = (ledgers as RelocatedLedgers)?.Store ?? ledgers;
        var mark = Encoding.ASCII.GetBytes($"a promotion that has not ended, of {book:D}");
        await FindEarlierAsync(ledgers, coordinator, mark, cancellationToken).ConfigureAwait(false);
        var lease = ledgers is ISharedLedgerIds ? await coordinator.AcquireAsync(LeaseName, cancellationToken).ConfigureAwait(false) : null;
        try
        {
            var earlier = await FindEarlierAsync(ledgers, coordinator, mark, cancellationToken).ConfigureAwait(false);
            var incoming = await IncomingLedgers.OpenAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false);
            var version = await SettledWrite.WriteAsync(coordinator, BookIdentity.Key, mark, earlier, cancellationToken)
                .ConfigureAwait(false);
            if (earlier is not null)
                await UnfinishedBook.ClearAsync(ledgers, coordinator, book, cancellationToken).ConfigureAwait(false);
            return new PromotionTarget(incoming, version, lease);
        }
        catch when (lease is not null)
        {
            await lease.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Reserves every ledger id that the book has used, and writes the record of its partitions.</summary>
    /// <param name="from">The stores that have the book, once nothing writes to them any more.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask RecordAsync(StoredBook from, CancellationToken cancellationToken)
    {
        // A manifest may name a deleted ledger, which its next owner deletes again: no other ledger may have that id by then.
        var last = await IncomingLedgers.NextIdAsync(from.Ledgers, cancellationToken).ConfigureAwait(false);
        await Ledgers.PassAsync(last, cancellationToken).ConfigureAwait(false);
        if (await StoredBook.ReadPartitionsAsync(from.Coordinator, cancellationToken).ConfigureAwait(false) is { } partitions)
            await Ledgers.RecordAsync(partitions, cancellationToken).ConfigureAwait(false);
    }

    public ValueTask DisposeAsync() => Lease?.DisposeAsync() ?? default;

    /// <returns>The version of the mark of an earlier attempt; null for an empty place.</returns>
    private static async ValueTask<long?> FindEarlierAsync(
        ILedgerStore ledgers, ICoordinator coordinator, byte[] mark, CancellationToken cancellationToken)
    {
        var found = await coordinator.ReadAsync(BookIdentity.Key, cancellationToken).ConfigureAwait(false);
        if (found is not null && ledgers is ISharedLedgerIds && found.Value.Span.SequenceEqual(mark))
            return found.Version;
        if (found is not null || await coordinator.ReadAsync(PartitionsRecord.Key, cancellationToken).ConfigureAwait(false) is not null
            || (ledgers.ListsLocally && await ledgers.ListAsync(cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                "There is a book already where this one shall go, or what an interrupted promotion has left. Nothing was changed. Choose " +
                "an empty place.");
        return null;
    }
}
