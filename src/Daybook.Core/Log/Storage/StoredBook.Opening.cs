using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <content>Opening for a process that will write. It has two steps, so that the process can refuse the book in between.</content>
internal sealed partial record StoredBook
{
    /// <summary>Opens the book for a writer without a model, and creates it in empty stores. A book below level 0.6.0 is raised. If that
    /// fails, nothing stays open.</summary>
    public static async ValueTask<StoredBook> OpenAsync(
        Func<CancellationToken, ValueTask<ILedgerStore>> ledgers, Func<CancellationToken, ValueTask<ICoordinator>> coordinator,
        Func<ILedgerStore, ICoordinator, ILedgerStore>? tiers,
        Action<ILedgerStore> check, PartitionMap map, KeyNaming? choice, Random random, CancellationToken cancellationToken)
    {
        var book = await AttachAsync(ledgers, coordinator, cancellationToken, check).ConfigureAwait(false);
        try
        {
            book = await book.InspectAsync(tiers, map, choice, random, cancellationToken).ConfigureAwait(false);
            if (book.NeedsRaise)
                await BookMigration.RequireStoppedAsync(book, cancellationToken).ConfigureAwait(false);
            await BookMigration.NotePendingAsync(book.Coordinator, book.Level, cancellationToken).ConfigureAwait(false);
            book = await book.EstablishAsync(choice, random, cancellationToken).ConfigureAwait(false);
            return await book.MigrateAsync(Scheduler.ThreadPool, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await book.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Checks an attached book, and reads its properties. It creates a new book, but does not change an existing one.</summary>
    public async ValueTask<StoredBook> InspectAsync(
        Func<ILedgerStore, ICoordinator, ILedgerStore>? tiers, PartitionMap map, KeyNaming? choice, Random random,
        CancellationToken cancellationToken)
    {
        var layout = new PartitionsRecord(map, (Ledgers as RelocatedLedgers)?.Relocation);
        var book = tiers is null ? this : Through(tiers(Ledgers, Coordinator));
        var unnamed = await book.AuditAsync(tiers is not null, cancellationToken).ConfigureAwait(false);
        await BookIdentity.ExpectUsableAsync(Coordinator, cancellationToken).ConfigureAwait(false);
        await layout.EstablishAsync(Coordinator, cancellationToken).ConfigureAwait(false);
        var isNew = await HasNoJournalsAsync(cancellationToken).ConfigureAwait(false);
        if (isNew)
            book = await book.EstablishAsync(choice, random, cancellationToken).ConfigureAwait(false);
        var (naming, stored) = await NamingRecord.FindAsync(book.Ledgers, Coordinator, cancellationToken).ConfigureAwait(false);
        return book with
        {
            Unnamed = unnamed,
            IsNew = isNew,
            Id = await ReadIdAsync(cancellationToken).ConfigureAwait(false) ?? default,
            Former = await FormerPositions.ReadAsync(Coordinator, cancellationToken).ConfigureAwait(false),
            Naming = naming.With(choice),
            Level = stored.Level,
            FoundLevel = await BookMigration.ReadPendingAsync(Coordinator, cancellationToken).ConfigureAwait(false) ?? stored.Level,
            HadSideEffectsOff = await AreSideEffectsOffAsync(cancellationToken).ConfigureAwait(false),
        };
    }

    /// <summary>Records the id and the key naming of a book that lacks them, and the application's choice of naming.</summary>
    public async ValueTask<StoredBook> EstablishAsync(KeyNaming? choice, Random random, CancellationToken cancellationToken)
    {
        var id = Id != Guid.Empty ? Id : await BookIdentity.EstablishAsync(Coordinator, random, cancellationToken).ConfigureAwait(false);
        var (naming, stored) = await NamingRecord.EstablishAsync(Ledgers, Coordinator, choice, cancellationToken).ConfigureAwait(false);
        return this with { Id = id, Naming = naming, Level = stored.Level };
    }

    /// <summary>Raises an established book to level 0.6.0, unless it has reached that. Each takeover then raises its journal.</summary>
    public async ValueTask<StoredBook> MigrateAsync(Scheduler scheduler, TimeProvider time, CancellationToken cancellationToken)
    {
        if (!NeedsRaise)
            return this;
        await new LevelRaise(this, scheduler, time).MigrateAsync(cancellationToken).ConfigureAwait(false);
        return this with { Level = BookLevels.V06 };
    }

    /// <summary>Whether the records of a coordinator may be those of a book that has data and is below level 0.6.0.</summary>
    public static bool MayNeedMigration(IReadOnlyDictionary<string, CoordinationRecord> records)
    {
        try
        {
            return records.Keys.Any(key => CoordinationKey.IsChild(BookKeys.Journals, key))
                && (!records.TryGetValue(BookKeys.Naming, out var naming)
                    || NamingRecord.Parse(naming.Value.Span).Level.Level < BookLevels.V06);
        }
        catch (DaybookException)
        {
            return true;
        }
    }

    private async Task<bool> HasNoJournalsAsync(CancellationToken cancellationToken) =>
        (await Coordinator.ListAsync(BookKeys.Journals, cancellationToken).ConfigureAwait(false)).Count == 0;

    private async ValueTask<IReadOnlyList<FoundLedger>> AuditAsync(bool hasTiers, CancellationToken cancellationToken)
    {
        try
        {
            return await new LedgerAudit(Ledgers, Coordinator).RunAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException mismatch) when (mismatch.Code == ErrorCode.Corrupted)
        {
            await ExpectNotDeletedAsync(cancellationToken).ConfigureAwait(false); // an interrupted deletion looks like damage
            if (!hasTiers)
                await new OffloadedLedgers(Coordinator).ExpectNoneAsync(cancellationToken).ConfigureAwait(false);
            throw;
        }
    }
}
