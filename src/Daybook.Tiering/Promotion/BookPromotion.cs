using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Ledgers;

namespace Daybook.Tiering.Promotion;

/// <summary>
/// Moves a book to other stores. Its ledgers are copied while it works; only the last of them wait until its partitions have stopped. It
/// stays the same book, with its id, its positions and its epochs. Until the very end the old stores have it: if anything fails before,
/// it opens there again.
/// </summary>
/// <param name="from">The stores that have the book.</param>
/// <param name="ledgers">Where its ledgers go.</param>
/// <param name="coordinator">Where its records go.</param>
internal sealed class BookPromotion(StoredBook from, ILedgerStore ledgers, ICoordinator coordinator)
{
    /// <summary>So much is copied within a fraction of a second.</summary>
    private const long Little = 1 << 20;

    private const int Rounds = 20;

    /// <param name="prepare">Has all partitions write what their next owners need, while they still serve.</param>
    /// <param name="stop">Ends the ownership of all partitions.</param>
    /// <param name="cancellationToken">Stops it; the book stays where it is.</param>
    public async ValueTask RunAsync(Func<Task> prepare, Func<Task> stop, CancellationToken cancellationToken)
    {
        var target = await PromotionTarget.TakeAsync(ledgers, coordinator, from.Id, cancellationToken).ConfigureAwait(false);
        await using var releasing = target.ConfigureAwait(false);
        var mirror = new LedgerMirror(from.Ledgers, target.Ledgers);
        await using var closing = mirror.ConfigureAwait(false);
        await FollowAsync(mirror, cancellationToken).ConfigureAwait(false);
        await prepare().ConfigureAwait(false);
        await FollowAsync(mirror, cancellationToken).ConfigureAwait(false);
        var succession = await BookSuccession.PrepareAsync(from.Coordinator, cancellationToken).ConfigureAwait(false);
        await using var ending = succession.ConfigureAwait(false);
        await stop().ConfigureAwait(false);
        var journals = await EndAsync(mirror, cancellationToken).ConfigureAwait(false);
        await target.RecordAsync(from, cancellationToken).ConfigureAwait(false);
        await CopyAsync(BookKeys.Plugins, cancellationToken).ConfigureAwait(false);
        await CopyAsync(NamingRecord.Key, cancellationToken).ConfigureAwait(false);
        foreach (var carried in await CarriedRecords.ReadAsync(from.Coordinator, cancellationToken).ConfigureAwait(false))
            await WriteAsync(carried.Key, carried.Value.ToArray(), null, cancellationToken).ConfigureAwait(false);
        foreach (var (key, journal) in journals)
            await new ManifestRecord(coordinator, key).WriteAsync(journal, null, cancellationToken).ConfigureAwait(false);
        foreach (var key in await from.Coordinator.ListAsync(SubscriptionRecords.Prefix, cancellationToken).ConfigureAwait(false))
            await CopyAsync(key, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        await succession.RunAsync(coordinator, from.Id, target.Mark).ConfigureAwait(false);
    }

    /// <summary>Copies until little is left, unless more comes than can be copied.</summary>
    private static async ValueTask FollowAsync(LedgerMirror mirror, CancellationToken cancellationToken)
    {
        for (var round = 0; round < Rounds && await mirror.CatchUpAsync(isLast: false, cancellationToken).ConfigureAwait(false) > Little;)
            round++;
    }

    /// <summary>Copies what is left. A partition that was about to go on in a new ledger may list that ledger after it has stopped:
    /// then it is copied, too.</summary>
    /// <returns>The manifests of the journals, which name no other ledgers than those that were copied.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: a ledger is lost.</exception>
    private async ValueTask<IReadOnlyDictionary<string, JournalManifest>> EndAsync(
        LedgerMirror mirror, CancellationToken cancellationToken)
    {
        for (var round = 0; round < Rounds; round++)
        {
            await mirror.CatchUpAsync(isLast: true, cancellationToken).ConfigureAwait(false);
            var journals = await LedgerAudit.ReadManifestsAsync(from.Coordinator, cancellationToken).ConfigureAwait(false);
            if (journals.Values.SelectMany(journal => journal.Ledgers).All(ledger => mirror.Has(ledger.Stored)))
                return journals;
        }
        throw new DaybookException(ErrorCode.Corrupted,
            "A ledger of the book does not exist any more. 'daybook doctor' shows what is lost. Restore the book from a backup.");
    }

    private async ValueTask CopyAsync(string key, CancellationToken cancellationToken)
    {
        if (await from.Coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
            await WriteAsync(key, record.Value.ToArray(), null, cancellationToken).ConfigureAwait(false);
    }

    private ValueTask<long> WriteAsync(string key, byte[] value, long? version, CancellationToken cancellationToken) =>
        SettledWrite.WriteAsync(coordinator, key, value, version, cancellationToken);
}
