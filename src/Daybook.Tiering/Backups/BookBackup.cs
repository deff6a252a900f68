using System.Text.Json;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Tiering.Backups;

/// <summary>
/// Backs a book up while it runs, or while it is closed: copies the ledgers that are closed, then finds a cut, copies the rest up to there,
/// and writes the manifest. It takes nothing from the owners of the partitions and holds nobody up.
/// </summary>
/// <param name="ledgers">Where the ledgers are.</param>
/// <param name="coordinator">Where the records are.</param>
/// <param name="owned">The end of a journal that this process writes; null for others.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">The clock.</param>
internal sealed class BookBackup(
    ILedgerStore ledgers, ICoordinator coordinator, Func<PartitionId, JournalOffset?> owned, Scheduler scheduler, TimeProvider time)
{
    private const int Attempts = 10;

    /// <exception cref="DaybookException">The under-store or the store of the book failed.
    /// Nothing that an earlier backup needs was changed.</exception>
    public async ValueTask<Backup> RunAsync(IUnderStore under, CancellationToken cancellationToken)
    {
        var book = await BackedUpBook.IdAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false);
        var partitions = await StoredBook.ReadPartitionsAsync(coordinator, cancellationToken).ConfigureAwait(false)
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                "There is no book to back up: no process has opened one here yet. Check the folder or the address.");
        var place = new BackupObjects(under);
        var name = await place.BeginAsync(time.GetUtcNow(), scheduler.NewId(), cancellationToken).ConfigureAwait(false);
        var before = await place.FindNewestAsync(book, cancellationToken).ConfigureAwait(false);
        var earlier = before?.Copies.ToDictionary(copy => copy.Ledger, copy => copy.Copy) ?? [];
        var copies = new BackupCopies(ledgers, under, BackupObjects.LedgersOf(book), earlier, before?.CutLedgers ?? [], scheduler);
        var ends = new JournalEnds(ledgers, coordinator, partitions, owned, scheduler, time);
        var manifest = await TakeAsync(book, copies, ends, cancellationToken).ConfigureAwait(false);
        await place.CompleteAsync(name, manifest, cancellationToken).ConfigureAwait(false);
        manifest = await place.ReadAsync(name, cancellationToken).ConfigureAwait(false);
        return new Backup(name, manifest.Taken, manifest.Position) { CopiedBytes = copies.Bytes };
    }

    /// <summary>A ledger that is truncated meanwhile, or a recovery point that gives way to a newer one, makes it begin anew;
    /// what was copied stays copied.</summary>
    private async ValueTask<BackupManifest> TakeAsync(Guid book, BackupCopies copies, JournalEnds ends, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await TryTakeAsync(book, copies, ends, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code is ErrorCode.NoSuchLedger or ErrorCode.Truncated && attempt < Attempts)
            {
                continue;
            }
        }
    }

    /// <summary>Before the cut is found, since it takes long.</summary>
    private static async ValueTask CopyClosedAsync(BackupCopies copies, JournalEnds ends, CancellationToken cancellationToken)
    {
        foreach (var journal in (await ends.MeasureAsync(cancellationToken).ConfigureAwait(false)).Select(end => end.Manifest))
        {
            foreach (var (link, next) in journal.Ledgers.Zip(journal.Ledgers.Skip(1))) // the last one is being written
            {
                var end = await ends.OfAsync(link.Stored, next.First, cancellationToken).ConfigureAwait(false);
                await copies.CopyAsync(link.Stored, end, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async ValueTask<BackupManifest> TryTakeAsync(Guid book, BackupCopies copies, JournalEnds ends,
        CancellationToken cancellationToken)
    {
        await CopyClosedAsync(copies, ends, cancellationToken).ConfigureAwait(false);
        // What a recovery point shows was durable before a manifest named it, and so before the cut is found.
        var pointed = await ends.MeasureAsync(cancellationToken).ConfigureAwait(false);
        var records = new Dictionary<string, JsonElement>();
        foreach (var point in pointed.Select(end => end.Manifest.RecoveryPoint).OfType<RecoveryPoint>())
            await AddAsync(point.Ledger, await ends.OfAsync(point.Ledger, null, cancellationToken).ConfigureAwait(false))
                .ConfigureAwait(false);
        await AddSubscriptionsAsync(records, cancellationToken).ConfigureAwait(false);
        if (await coordinator.ReadAsync(NamingRecord.Key, cancellationToken).ConfigureAwait(false) is { } naming)
            records[NamingRecord.Key] = BackupManifest.ToElement(naming.Value);
        var (moment, journals, cut) = await ends.CutAsync(cancellationToken).ConfigureAwait(false);
        foreach (var carried in await CarriedRecords.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false))
            records[carried.Key] = BackupManifest.ToElement(carried.Value); // after the cut, so that they cover all of it
        var cutLedgers = new List<long>();
        for (var i = 0; i < journals.Length; i++)
        {
            if (journals[i].Manifest.Ledgers.Count == 0)
                continue;
            var (journal, last) = await JournalCut.EndAsync(journals[i], cut[i], cancellationToken).ConfigureAwait(false);
            journal = journal with { RecoveryPoint = pointed[i].Manifest.RecoveryPoint, Truncated = null };
            if (journal.Start > (journal.RecoveryPoint?.Offset ?? default))
                throw new DaybookException(ErrorCode.Truncated,
                    $"The journal of partition {i} was truncated {Attempts} times while it was backed up. Try again later.");
            foreach (var (link, next) in journal.Ledgers.Zip(journal.Ledgers.Skip(1)))
                await AddAsync(link.Stored, await ends.OfAsync(link.Stored, next.First, cancellationToken).ConfigureAwait(false))
                    .ConfigureAwait(false);
            await AddAsync(journal.Ledgers[^1].Stored, last).ConfigureAwait(false);
            if (!last.Rest.IsEmpty)
                cutLedgers.Add(journal.Ledgers[^1].Stored.Value);
            records[JournalIdentity.KeyOf(new PartitionId(i))] = BackupManifest.ToElement(journal.ToBytes());
        }
        return new BackupManifest { Book = book, Taken = moment, Ends = [.. cut.Select(next => next.Value)], CutLedgers = cutLedgers,
            Records = records };

        async ValueTask AddAsync(LedgerId ledger, LedgerEnd end) => records[OffloadedLedgers.KeyOf(ledger)] =
            BackupManifest.ToElement((await copies.CopyAsync(ledger, end, cancellationToken).ConfigureAwait(false)).ToBytes());
    }

    /// <summary>Before the cut, so that no subscription is further than it.</summary>
    private async ValueTask AddSubscriptionsAsync(Dictionary<string, JsonElement> records, CancellationToken cancellationToken)
    {
        foreach (var key in await coordinator.ListAsync(SubscriptionRecords.Prefix, cancellationToken).ConfigureAwait(false))
        {
            if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
                records[key] = BackupManifest.ToElement(record.Value);
        }
    }
}
