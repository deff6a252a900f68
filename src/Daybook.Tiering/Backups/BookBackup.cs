using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Tiering.Backups;

/// <summary>Stores the image of a book in an under-store, sharing ledgers with its previous backup there.</summary>
/// <param name="ledgers">Where the ledgers are.</param>
/// <param name="coordinator">Where the records are.</param>
/// <param name="owned">The end of a journal that this process writes; null for others.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">The clock.</param>
internal sealed class BookBackup(
    ILedgerStore ledgers, ICoordinator coordinator, Func<PartitionId, JournalOffset?> owned, Scheduler scheduler, TimeProvider time)
{
    /// <summary>The checkpoints of reactions in the sink, read before the backup, for it to adopt.</summary>
    public IReadOnlyList<ReactionProgress> SinkProgress { get; init; } = [];

    /// <summary>Receives a description of each damaged ledger that the backup does without.</summary>
    public Action<string>? Warn { get; init; }

    /// <exception cref="DaybookException">The under-store or the book's store failed. Earlier backups are not affected.</exception>
    public async ValueTask<Backup> RunAsync(IUnderStore under, CancellationToken cancellationToken)
    {
        var book = new StoredBook(ledgers, coordinator).Adopting(SinkProgress, time);
        book = book with { Id = await BookImage.IdOfAsync(book, cancellationToken).ConfigureAwait(false) };
        var place = new BackupObjects(under);
        var name = await place.BeginAsync(time.GetUtcNow(), scheduler.NewId(), cancellationToken).ConfigureAwait(false);
        var before = await place.FindNewestAsync(book.Id, cancellationToken).ConfigureAwait(false);
        var earlier = await EarlierBackup.OpenAsync(before, book, under, scheduler, cancellationToken).ConfigureAwait(false);
        await using var closing = earlier.ConfigureAwait(false);
        var copies = new BackupCopies(ledgers, under, BackupObjects.LedgersOf(book.Id), earlier, scheduler);
        var image = await BookImage.CaptureAsync(book, CopyAsync, owned, scheduler, time, Warn, cancellationToken).ConfigureAwait(false);
        await place.CompleteAsync(name, image, cancellationToken).ConfigureAwait(false);
        image = await place.ReadAsync(name, cancellationToken).ConfigureAwait(false);
        return new Backup(name, image.Taken, image.Position) { CopiedBytes = copies.Bytes };

        async ValueTask<byte[]> CopyAsync(LedgerId ledger, long entries, ReadOnlyMemory<byte> rest) =>
            (await copies.CopyAsync(ledger, entries, rest, cancellationToken).ConfigureAwait(false)).ToBytes();
    }
}
