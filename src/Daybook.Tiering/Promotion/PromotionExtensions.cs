using Daybook.Core.Log;

namespace Daybook.Tiering;

/// <summary>Moves books to larger stores.</summary>
public static class PromotionExtensions
{
    /// <summary>
    /// Moves a book from a folder to other stores, such as those of <c>UseBookKeeper</c>. It works on while its ledgers are copied, and is
    /// closed for the last of them. Then open it by <paramref name="target"/>. It is the same book: positions, outcomes of commands,
    /// subscriptions and the progress of reactions stay, and read models in PostgreSQL go on.
    /// </summary>
    /// <param name="book">The book, which this process owns. It is closed when the task completes,
    /// also when it fails after the partitions have stopped.</param>
    /// <param name="target">Chooses the new stores, which have no book yet.</param>
    /// <param name="cancellationToken">Stops it. The book stays where it is.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is a book in the new stores, or this one is on a
    /// cluster. Any other: a store failed. After every failure the book is where it was. On a cluster, call this again;
    /// from other stores, first remove what they have got.</exception>
    public static async ValueTask PromoteAsync(this IDaybook book, DaybookBuilder target, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(target);
        var leaving = await HostedStorage.OfAsync(book, cancellationToken).ConfigureAwait(false);
        await using var closing = leaving.ConfigureAwait(false);
        if (!leaving.Storage.Ledgers.ListsLocally)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "Only a book in a folder can be promoted. Make a backup of this one, and restore it into a folder or where it shall go.");
        var stores = await target.Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false);
        await using var opened = stores.ConfigureAwait(false);
        await leaving.Storage.PromoteAsync(stores, leaving.PrepareAsync, leaving.StopAsync, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The same for a book that no process has open. A promotion that was interrupted at its last step is only finished.</summary>
    internal static async ValueTask PromoteClosedAsync(StoredBook closed, DaybookBuilder target, CancellationToken cancellationToken)
    {
        var stores = await target.Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false);
        await using var opened = stores.ConfigureAwait(false);
        if (await closed.ResumeMoveAsync(stores, target.Scheduler, cancellationToken).ConfigureAwait(false) is { } book)
            await book.PromoteAsync(stores, static () => Task.CompletedTask, static () => Task.CompletedTask, cancellationToken)
                .ConfigureAwait(false);
    }
}
