using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Tiering.Backups;

/// <summary>Restores or clones a book from the objects of a backup.</summary>
/// <param name="ledgers">Where its ledgers go.</param>
/// <param name="coordinator">Where its records go.</param>
/// <param name="under">Where the backup is.</param>
/// <param name="scheduler">Generates ids.</param>
internal sealed class BackupRestore(ILedgerStore ledgers, ICoordinator coordinator, IUnderStore under, Scheduler scheduler)
{
    private Func<ILedgerStore, ILedgerStore> Observe { get; init; } = static source => source;

    private Action<Version>? TurnedSideEffectsOff { get; init; }

    /// <summary>Finds the backup, and only then opens the builder's stores and restores into them.</summary>
    /// <param name="builder">The new book.</param>
    /// <param name="under">Where the backup is.</param>
    /// <param name="options">Which backup, and how much of it.</param>
    /// <param name="observe">Wraps the ledgers of the backup, for example to show progress.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <param name="turnedSideEffectsOff">Receives the level that the book had before its side effects were turned off.</param>
    public static async ValueTask<BookPosition> IntoAsync(DaybookBuilder builder, IUnderStore under, RestoreOptions options,
        Func<ILedgerStore, ILedgerStore> observe, CancellationToken cancellationToken, Action<Version>? turnedSideEffectsOff = null)
    {
        var objects = new BackupObjects(under);
        var (name, backup) = await BackupChoice.FindAsync(objects, options, cancellationToken).ConfigureAwait(false);
        if (!options.UndoRemovals)
            await BackupChoice.RequireRemovalsAsync(objects, name, backup, cancellationToken).ConfigureAwait(false);
        var stores = await builder.Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = stores.ConfigureAwait(false);
        return await new BackupRestore(stores.Ledgers, stores.Coordinator, under, builder.Scheduler)
        {
            Observe = observe, TurnedSideEffectsOff = turnedSideEffectsOff,
        }.RunAsync(backup, options, cancellationToken).ConfigureAwait(false);
    }

    /// <returns>The position at which the new book ends.</returns>
    public async ValueTask<BookPosition> RunAsync(BookImage backup, RestoreOptions options, CancellationToken cancellationToken)
    {
        var copies = backup.Copies().ToDictionary();
        var source = await backup.OpenLedgersAsync(under, scheduler, cancellationToken).ConfigureAwait(false);
        await using var closing = source.ConfigureAwait(false);
        var restore = new BookRestore(backup, Observe(source), new StoredBook(ledgers, coordinator), scheduler.NewId())
        {
            Position = options.Position,
            Time = options.Time,
            TurnsSideEffectsOff = options.SideEffectsOff,
            TurnedSideEffectsOff = TurnedSideEffectsOff,
            Share = options.SharesLedgers
                ? (ledger, metadata) => (copies[ledger] with { Metadata = metadata, IsShared = true }).ToBytes()
                : null,
        };
        return await restore.RunAsync(
            needed => ExpectObjectsAsync(backup.Book, needed.SelectMany(ledger => copies[ledger].Names), cancellationToken),
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A backup shares objects with earlier ones. A clone would notice a missing one only later, so check before starting.
    /// </summary>
    private async ValueTask ExpectObjectsAsync(Guid book, IEnumerable<string> needed, CancellationToken cancellationToken)
    {
        var there = await under.ListAsync(BackupObjects.LedgersOf(book), cancellationToken)
            .ToHashSetAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        var missing = needed.Where(name => !there.Contains(name)).ToList();
        if (missing.Count > 0)
            throw new DaybookException(ErrorCode.NoSuchObject,
                $"The backup needs object '{missing[0]}', which does not exist in " +
                $"{under.Place}{(missing.Count == 1 ? "" : $", nor do {missing.Count - 1} others")}. Nothing was restored. Restore the " +
                "object from a copy, or choose a backup that does not need it: 'daybook verify' lists the backups that do.");
    }
}
