using Daybook.Coordination;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Files;
using Daybook.Embedded.Sqlite;

namespace Daybook.Embedded;

/// <summary>Declares what a copy of a book's data folder is: an independent book, or the original in a new place.</summary>
public static class FolderCopy
{
    /// <summary>Turns a copy of a book's folder into an independent book, for example for staging.</summary>
    /// <remarks>
    /// The copy gets a new id, needs Daybook 0.6.0 or later, and keeps the read models in the folder. It reads the ledgers that the
    /// original has offloaded, but never deletes them. Its reactions, outlets and timers stay off until
    /// <see cref="BookAdmin.TurnOnSideEffectsAsync"/> is called.
    /// </remarks>
    /// <param name="folder">The copy. Daybook cannot check that it is not the original.</param>
    /// <param name="cancellationToken">Cancels the operation. Call the method again to finish it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.AlreadyInUse"/>: the book is running.
    /// <see cref="ErrorCode.InvalidArgument"/>: the folder has no book. After any other error, call it again.</exception>
    public static Task SeparateAsync(string folder, CancellationToken cancellationToken = default) =>
        SeparateAsync(folder, static _ => Task.CompletedTask, cancellationToken);

    /// <summary>Declares that a folder replaces its original, for example after a move to another disk. A book with reactions, outlets,
    /// timers or an outbox does not start in a new place until you call this or <see cref="SeparateAsync(string, CancellationToken)"/>.
    /// </summary>
    /// <remarks>Do not call it at every start: every copy would then repeat the side effects of its original.</remarks>
    /// <param name="folder">The folder. The original must never run again.</param>
    /// <param name="cancellationToken">Cancels the operation. It can be repeated.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.AlreadyInUse"/>: the book is running.
    /// <see cref="ErrorCode.InvalidArgument"/>: the folder has no book.</exception>
    public static async Task AdoptAsync(string folder, CancellationToken cancellationToken = default)
    {
        await using var coordinator = await OpenRecordsAsync(folder, cancellationToken).ConfigureAwait(false);
        await BookSeparation.AdoptAsync(coordinator, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Separates a copy, with a look at its records before they change.</summary>
    internal static async Task SeparateAsync(string folder, Func<ICoordinator, Task> look, CancellationToken cancellationToken)
    {
        await using var coordinator = await OpenRecordsAsync(folder, cancellationToken).ConfigureAwait(false);
        await look(coordinator).ConfigureAwait(false);
        await BookSeparation.RunAsync(coordinator, ChangeIdAsync, cancellationToken).ConfigureAwait(false);

        // The book's record changes last, so that a retry still knows the former id.
        async Task ChangeIdAsync(Guid id)
        {
            var former = (await BookRollback.ReadIdAsync(coordinator, cancellationToken).ConfigureAwait(false))!.Value;
            await SqliteRelabeling.RunAsync(Path.Combine(folder, ReadOnlyFolder.ReadModelsFile), former, id, cancellationToken)
                .ConfigureAwait(false);
            await BookRollback.ChangeIdAsync(coordinator, id, cancellationToken).ConfigureAwait(false);
        }
    }

    private static Task<LocalCoordinator> OpenRecordsAsync(string folder, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        var records = Path.Combine(folder, "coordination");
        return File.Exists(Path.Combine(records, DataFolder.FormatFile))
            ? LocalCoordinator.OpenAsync(records, cancellationToken: cancellationToken)
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"Folder '{folder}' holds no book. Specify a copy of the folder that was passed to UseEmbedded.");
    }
}
