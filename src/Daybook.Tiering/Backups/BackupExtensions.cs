using Daybook.Diagnostics;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Copies;
using Daybook.Tiering.Progress;

namespace Daybook.Tiering;

/// <summary>Extension methods that back up books and restore backups as new books.</summary>
public static class BackupExtensions
{
    /// <inheritdoc cref="TieringAdminExtensions.BackUpAsync"/>
    internal static async ValueTask<Backup> BackUpAsync(
        this IDaybook book, IUnderStore under, CancellationToken cancellationToken = default)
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

    /// <summary>Restores a backup as a new book, in the storage that the builder is configured with. Open the book afterwards.</summary>
    /// <remarks>It has a new id, so positions from the original are rejected and read models are rebuilt.</remarks>
    /// <param name="builder">The new book.</param>
    /// <param name="under">Where the backup is.</param>
    /// <param name="options">The backup and the point to restore to, or null for the whole latest backup.</param>
    /// <param name="cancellationToken">Cancels the restore. A partly restored book cannot be opened, so delete it.</param>
    /// <returns>The position at which the new book ends.</returns>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.InvalidArgument"/>: there is a book already, or the restore would undo a removal (see
    /// <see cref="RestoreOptions.UndoRemovals"/>). <see cref="ErrorCode.InvalidArgument"/>,
    /// <see cref="ErrorCode.Truncated"/>: the backup does not cover the requested point. <see cref="ErrorCode.NoSuchObject"/>,
    /// <see cref="ErrorCode.Corrupted"/>, <see cref="ErrorCode.NewerFormat"/>, <see cref="ErrorCode.Unavailable"/>: the backup cannot be
    /// read. The message names the object and what to do.
    /// </exception>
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
