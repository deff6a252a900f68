using System.ComponentModel;
using Daybook.Diagnostics;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Copies;
using Daybook.Tiering.Progress;

namespace Daybook.Tiering;

/// <summary>Backs books up, and makes new books of backups.</summary>
public static class BackupExtensions
{
    /// <summary>
    /// Backs the book up while it runs. What was acknowledged before the call is in the backup, and no transaction is in it in part.
    /// Ledgers that an earlier backup of the same book has copied are not copied again. It has the progress of reactions, and no read
    /// models.
    /// </summary>
    /// <param name="book">The book; any process that has opened it, also one that stands by.</param>
    /// <param name="under">Where the backup goes.</param>
    /// <param name="cancellationToken">Stops it; earlier backups are not affected.</param>
    /// <exception cref="DaybookException">The under-store or the store of the book failed; the message names what and where. The backup is
    /// not whole then and cannot be restored. Back up again. <see cref="ErrorCode.InvalidArgument"/>: the process is a client of silos,
    /// and has no access to ledgers.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static async ValueTask<Backup> BackUpAsync(this IDaybook book, IUnderStore under, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(under);
        var hosted = await HostedStorage.OfAsync(book, cancellationToken).ConfigureAwait(false);
        await hosted.RecordProgressAsync(cancellationToken).ConfigureAwait(false);
        using var memory = hosted.TakeBackupMemory(2L * PageIndex.ObjectBytes); // one object is packed, and one is encrypted or read back
        var ledgers = new MeteredLedgers(hosted.Storage.Ledgers, hosted.NewMeter("The backup"));
        var backup = new BookBackup(ledgers, hosted.Storage.Coordinator, hosted.HeadOf, hosted.Scheduler, hosted.Time)
        {
            Warn = hosted.WarnOfDamage,
            SinkProgress = await hosted.TryReactionsAsync(cancellationToken).ConfigureAwait(false),
        };
        return await backup.RunAsync(under, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Makes a new book from a backup, in the ledgers and the coordinator that the builder has chosen. Open it afterwards. It is another
    /// book than the one that was backed up: its id is new, so positions of the old one are refused, and read models are made anew.
    /// </summary>
    /// <param name="builder">The new book.</param>
    /// <param name="under">Where the backup is.</param>
    /// <param name="options">Which backup, and how much of it; null for all of the newest.</param>
    /// <param name="cancellationToken">Stops it. What is there by then does not open; remove it.</param>
    /// <returns>The position at which the new book ends.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is a book already.
    /// <see cref="ErrorCode.InvalidArgument"/>, <see cref="ErrorCode.Truncated"/>: the backup has nothing there.
    /// <see cref="ErrorCode.NoSuchObject"/>, <see cref="ErrorCode.Corrupted"/>, <see cref="ErrorCode.NewerFormat"/>,
    /// <see cref="ErrorCode.Unavailable"/>: the backup cannot be read. The message names the object and what to do.</exception>
    public static async ValueTask<BookPosition> RestoreAsync(
        this DaybookBuilder builder, IUnderStore under, RestoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(under);
        var meter = new ProgressMeter { Observer = options?.Progress };
        return await BackupRestore.IntoAsync(
            builder, under, options ?? new(), ledgers => new MeteredLedgers(ledgers, meter), cancellationToken).ConfigureAwait(false);
    }
}
