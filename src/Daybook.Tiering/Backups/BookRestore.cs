using System.Text;
using Daybook.Coordination;
using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Backups;

/// <summary>
/// Makes a new book from a backup: first its ledgers, under the ids that they had, since records refer to them; then the records of the
/// coordinator, and last its id. Without that it does not open. It has an id of its own, so that positions and read models of the other
/// book are refused instead of misunderstood.
/// </summary>
/// <param name="ledgers">Where its ledgers go.</param>
/// <param name="coordinator">Where its records go.</param>
/// <param name="under">Where the backup is.</param>
/// <param name="scheduler">Makes up ids.</param>
internal sealed class BookRestore(ILedgerStore ledgers, ICoordinator coordinator, IUnderStore under, Scheduler scheduler)
{
    /// <summary>How far epochs are raised: above all that the other book can have reached since the backup,
    /// with a takeover each second for ten days.</summary>
    internal const long Epochs = 1_000_000;

    private readonly Guid _book = scheduler.NewId();

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is a book. Others: the backup cannot be read, or
    /// has nothing up to where the book shall end.</exception>
    /// <returns>The position at which the new book ends.</returns>
    public async ValueTask<BookPosition> RunAsync(BackupManifest backup, RestoreOptions options, CancellationToken cancellationToken)
    {
        await ExpectNothingAsync(cancellationToken).ConfigureAwait(false);
        var source = await OpenAsync(backup, under, scheduler, cancellationToken).ConfigureAwait(false);
        await using var closing = source.ConfigureAwait(false);
        var plan = await RestorePlan.MakeAsync(backup, source, options, cancellationToken).ConfigureAwait(false);
        await ExpectObjectsAsync(backup, plan, cancellationToken).ConfigureAwait(false);
        var into = await IncomingLedgers.OpenAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false);
        var version = await BeginAsync(cancellationToken).ConfigureAwait(false);
        await TakeLedgersAsync(backup, source, plan, options.SharesLedgers, into, cancellationToken).ConfigureAwait(false);
        await into.RecordAsync(plan.Ends.Count, cancellationToken).ConfigureAwait(false);
        if (backup.RecordOf(NamingRecord.Key) is { } naming)
            await WriteAsync(NamingRecord.Key, naming, cancellationToken).ConfigureAwait(false);
        foreach (var (key, _, value) in CarriedRecords.Prefixes.SelectMany(backup.Under))
            await WriteAsync(key, value, cancellationToken).ConfigureAwait(false);
        foreach (var (key, _, value) in backup.Under(SubscriptionRecords.Prefix))
            await WriteAsync(key, Moved(SubscriptionState.Parse(new CoordinationRecord(key, value, 0)), plan.Ends).ToBytes(),
                cancellationToken).ConfigureAwait(false);
        foreach (var (partition, journal) in plan.Journals)
            await new ManifestRecord(coordinator, JournalIdentity.KeyOf(partition)).WriteAsync(
                journal with { Epoch = new Epoch(journal.Epoch.Value + Epochs) }, null, cancellationToken).ConfigureAwait(false);
        await WriteAsync(BookIdentity.Key, Encoding.ASCII.GetBytes(_book.ToString("D")), cancellationToken, version).ConfigureAwait(false);
        return new BookPosition(_book, PlacesAt(plan.Ends));
    }

    /// <summary>The ledgers of a backup, as a store that can be read.</summary>
    public static async ValueTask<TieredLedgerStore> OpenAsync(BackupManifest backup, IUnderStore under, Scheduler scheduler,
        CancellationToken cancellationToken)
    {
        var records = new MemoryCoordinator { Scheduler = scheduler };
        foreach (var (key, _, value) in backup.Under(OffloadedLedgers.Prefix))
            await records.CreateAsync(key, value, cancellationToken).ConfigureAwait(false);
        return new TieredLedgerStore(new MemoryLedgerStore { Scheduler = scheduler }, records,
            new TieringOptions { UnderStore = under, Scheduler = scheduler });
    }

    private async ValueTask ExpectNothingAsync(CancellationToken cancellationToken)
    {
        var isEmpty = await coordinator.ReadAsync(BookIdentity.Key, cancellationToken).ConfigureAwait(false) is null
            && await coordinator.ReadAsync(BookKeys.Partitions, cancellationToken).ConfigureAwait(false) is null
            && (!ledgers.ListsLocally || !await ledgers.ListAsync(cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false));
        if (!isEmpty)
            throw Taken();
    }

    /// <summary>A backup shares objects with earlier ones. Where one is missing, nothing is begun: a clone would notice later.</summary>
    private async ValueTask ExpectObjectsAsync(BackupManifest backup, RestorePlan plan, CancellationToken cancellationToken)
    {
        var there = await under.ListAsync(BackupObjects.LedgersOf(backup.Book), cancellationToken)
            .ToHashSetAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        var needed = plan.Ledgers.ToHashSet();
        var missing = backup.Copies.Where(copy => needed.Contains(copy.Ledger)).SelectMany(copy => copy.Copy.Names)
            .Where(name => !there.Contains(name)).ToList();
        if (missing.Count > 0)
            throw new DaybookException(ErrorCode.NoSuchObject,
                $"The backup needs object '{missing[0]}', which does not exist in {under.Place}" +
                $"{(missing.Count == 1 ? "" : $", like {missing.Count - 1} others")}. Nothing was restored. Restore the object from a copy, or " +
                "choose a backup that does not need it: 'daybook verify' names those that do.");
    }

    /// <summary>Writes what stands in the place of the book's id until all is there, so that the error of an opening names it.
    /// Of several restores one goes on.</summary>
    private async ValueTask<long> BeginAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await WriteAsync(BookIdentity.Key, Encoding.ASCII.GetBytes($"a restore that has not ended, of book {_book:D}"),
                cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            throw Taken(e);
        }
    }

    private static DaybookException Taken(Exception? inner = null) => new(ErrorCode.InvalidArgument,
        "There is a book already, a restore that is under way, or what an interrupted restore has left. Nothing was changed. "
        + "Restore into a new folder, or move away what is there.", inner);

    private async ValueTask TakeLedgersAsync(BackupManifest backup, TieredLedgerStore source, RestorePlan plan, bool shares,
        IncomingLedgers into, CancellationToken cancellationToken)
    {
        var copies = backup.Copies.ToDictionary(copy => copy.Ledger, copy => copy.Copy);
        foreach (var ledger in plan.Ledgers)
        {
            var (copy, metadata) = (copies[ledger], MetadataOf(copies[ledger]));
            if (shares && !plan.Cuts.ContainsKey(ledger))
            {
                await WriteAsync(OffloadedLedgers.KeyOf(ledger), (copy with { Metadata = metadata, IsShared = true }).ToBytes(),
                    cancellationToken).ConfigureAwait(false);
                continue;
            }
            var end = plan.Cuts.TryGetValue(ledger, out var cut) ? cut : new LedgerEnd(copy.Entries, default);
            await into.CopyAsync(await source.OpenAsync(ledger, cancellationToken).ConfigureAwait(false), end, metadata,
                cancellationToken).ConfigureAwait(false);
        }
        if (copies.Count > 0)
            await into.PassAsync(copies.Keys.MaxBy(ledger => ledger.Value), cancellationToken).ConfigureAwait(false);
    }

    private byte[] MetadataOf(LedgerCopy copy) => LedgerOrigin.TryRead(copy.Metadata) is { } origin
        ? (origin with { Book = _book }).ToBytes() : copy.Metadata;

    /// <summary>A subscription goes on where it was, without those who shared it.</summary>
    private SubscriptionState Moved(SubscriptionState state, IReadOnlyList<long> ends) => state with
    {
        Position = new BookPosition(_book,
            [.. BookPosition.Parse(state.Position).Places.ToArray().Zip(PlacesAt(ends),
                (place, end) => place.CompareTo(end) < 0 ? place : end)])
            .ToString(),
        Members = [],
        Parked = [.. state.Parked.Where(parked => parked.Offset < ends[parked.Partition])],
    };

    private static ReadPlace[] PlacesAt(IReadOnlyList<long> ends) => [.. ends.Select(end => new ReadPlace(new JournalOffset(end)))];

    private ValueTask<long> WriteAsync(string key, byte[] value, CancellationToken cancellationToken, long? version = null) =>
        SettledWrite.WriteAsync(coordinator, key, value, version, cancellationToken);
}
