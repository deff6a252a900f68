using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// Moves a book to other stores. Its ledgers are copied while it runs; only the last entries wait until its partitions have stopped. It
/// keeps its id, positions and epochs. If anything fails before the last step, the book opens in the old stores again.
/// </summary>
/// <param name="from">The stores that have the book.</param>
/// <param name="to">The new stores.</param>
/// <param name="finish">Copies what is stored outside of the book, once nothing more can be written to it.</param>
internal sealed class BookPromotion(StoredBook from, StoredBook to, Func<Task> finish)
{
    /// <summary>This many bytes are copied within a fraction of a second.</summary>
    private const long Little = 1 << 20;
    private const int Rounds = 20;

    /// <param name="prepare">Has all partitions write what their next owners need, while they still serve.</param>
    /// <param name="stop">Ends the ownership of all partitions.</param>
    /// <param name="cancellationToken">Stops it; the book stays where it is.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the new stores are not empty.</exception>
    public async ValueTask RunAsync(Func<Task> prepare, Func<Task> stop, CancellationToken cancellationToken)
    {
        var ledgers = (to.Ledgers as RelocatedLedgers)?.Store ?? to.Ledgers; // an interrupted attempt may have recorded its relocation
        var book = new NewBook(to with { Ledgers = ledgers }, from.Id, CopyKind.Promotion);
        await book.FindEarlierAsync(cancellationToken).ConfigureAwait(false);

        // On a server an attempt removes what an earlier one has left. The lease protects one that is still running.
        var lease = ledgers is ISharedLedgerIds
            ? await to.Coordinator.AcquireAsync(BookKeys.PromotionLease, cancellationToken).ConfigureAwait(false)
            : null;
        try
        {
            var earlier = await book.FindEarlierAsync(cancellationToken).ConfigureAwait(false);
            var incoming = await IncomingLedgers.OpenAsync(ledgers, to.Coordinator, cancellationToken).ConfigureAwait(false);
            await book.ClaimAsync(earlier, cancellationToken).ConfigureAwait(false);
            await MoveAsync(book, incoming, prepare, stop, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (lease is not null)
                await lease.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async ValueTask MoveAsync(
        NewBook book, IncomingLedgers incoming, Func<Task> prepare, Func<Task> stop, CancellationToken cancellationToken)
    {
        var mirror = new LedgerMirror(from.Ledgers, incoming);
        await using var closing = mirror.ConfigureAwait(false);
        await FollowAsync(mirror, cancellationToken).ConfigureAwait(false);
        await prepare().ConfigureAwait(false);
        await FollowAsync(mirror, cancellationToken).ConfigureAwait(false);
        var succession = await BookSuccession.PrepareAsync(from.Coordinator, cancellationToken).ConfigureAwait(false);
        await using var ending = succession.ConfigureAwait(false);
        await stop().ConfigureAwait(false);
        if (!from.Ledgers.ListsLocally)
            await SealAsync(succession, cancellationToken).ConfigureAwait(false);
        var journals = await FinishAsync(mirror, cancellationToken).ConfigureAwait(false);

        // A manifest may name a deleted ledger, which its next owner deletes again: no other ledger may have that id by then.
        var unused = await IncomingLedgers.NextIdAsync(from.Ledgers, cancellationToken).ConfigureAwait(false);
        await incoming.PassAsync(unused, cancellationToken).ConfigureAwait(false);
        if (await PartitionsRecord.ReadAsync(from.Coordinator, cancellationToken).ConfigureAwait(false) is { } partitions)
            await incoming.RecordAsync(partitions.ToMap(), cancellationToken).ConfigureAwait(false);
        var carried = await from.ReadCarriedAsync(CopyKind.Promotion, cancellationToken).ConfigureAwait(false);
        await book.CarryAsync(carried, move: null, cancellationToken).ConfigureAwait(false);
        var withCeiling = NewBook.CeilingOver(journals.Values);
        foreach (var (key, journal) in journals)
            await book.WriteManifestAsync(BookKeys.PartitionOf(key), withCeiling(Unsealed(journal)), cancellationToken)
                .ConfigureAwait(false);
        await finish().ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        await book.ReplaceAsync(succession).ConfigureAwait(false);
    }

    /// <summary>Other processes may own partitions, or take over those that this one has stopped.</summary>
    private async ValueTask SealAsync(BookSuccession succession, CancellationToken cancellationToken)
    {
        var partitions = await from.CountPartitionsAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(Enumerable.Range(0, partitions).Select(i =>
                JournalSeal.ApplyAsync(from.Ledgers, from.Coordinator, new PartitionId(i), succession, cancellationToken).AsTask()))
            .ConfigureAwait(false);
    }

    private static JournalManifest Unsealed(JournalManifest journal) =>
        journal.IsSealed ? journal with { Format = 1, IsSealed = false } : journal;

    /// <summary>Copies until little is left, unless writes outpace the copy.</summary>
    private static async ValueTask FollowAsync(LedgerMirror mirror, CancellationToken cancellationToken)
    {
        for (var round = 0; round < Rounds && await mirror.CatchUpAsync(isLast: false, cancellationToken).ConfigureAwait(false) > Little;)
            round++;
    }

    /// <summary>Copies the rest. A partition that was about to roll over may still add its new ledger after it has stopped.</summary>
    /// <returns>The manifests, which name only ledgers that were copied.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: a ledger is lost.</exception>
    private async ValueTask<IReadOnlyDictionary<string, JournalManifest>> FinishAsync(
        LedgerMirror mirror, CancellationToken cancellationToken)
    {
        for (var round = 0; round < Rounds; round++)
        {
            await mirror.CatchUpAsync(isLast: true, cancellationToken).ConfigureAwait(false);
            var journals = await LedgerAudit.ReadManifestsAsync(from.Coordinator, cancellationToken).ConfigureAwait(false);
            if (journals.Values.SelectMany(journal => journal.Ledgers).All(ledger => mirror.Has(ledger.Stored))
                && journals.Values.SelectMany(journal => journal.SideLedgers)
                    .Where(side => side.Purpose != LedgerPurpose.Summaries) // the next owner rebuilds those that are lost
                    .All(side => side.Purpose == LedgerPurpose.RecoveryPoint || mirror.Has(side.Ledger))) // that one can be rebuilt
                return journals;
        }
        throw new DaybookException(ErrorCode.Corrupted,
            "A ledger of the book does not exist any more. 'daybook doctor' shows what is lost. Restore the book from a backup.");
    }
}
