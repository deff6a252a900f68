using System.ComponentModel;
using Daybook.Core.Log;
using Daybook.Subjects;
using Daybook.Tiering.Progress;

namespace Daybook.Tiering;

/// <summary>Extension methods that move a book to different storage, such as from a local folder to PostgreSQL or BookKeeper.</summary>
public static class PromotionExtensions
{
    /// <summary>
    /// Moves a book from a folder or from PostgreSQL to other stores, such as those of <c>UsePostgres</c> or <c>UseBookKeeper</c>. It keeps
    /// serving while its ledgers are copied, and is closed for the last of them. Then open it with <paramref name="target"/>. It is the
    /// same book: positions, outcomes of commands, subscriptions and the progress of reactions stay, and read models in PostgreSQL
    /// continue.
    /// </summary>
    /// <remarks>
    /// On PostgreSQL, other processes may own partitions. They lose them permanently when the book has moved, and get them back when this
    /// fails. The keys of personal data are copied to a target in PostgreSQL, unless either side has called <c>UseSubjectKeys</c>.
    /// </remarks>
    /// <param name="book">The book. It is closed when the task completes, even if it fails after the partitions have stopped.</param>
    /// <param name="target">Chooses the new stores, which have no book yet.</param>
    /// <param name="cancellationToken">Stops it. The book stays where it is.</param>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.InvalidArgument"/>: there is a book in the new stores, or this one is on BookKeeper. Any other: a store failed.
    /// After every failure the book is where it was. If the target is PostgreSQL or BookKeeper, call this again; for other targets, first
    /// delete the partial copy.
    /// </exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static async ValueTask PromoteAsync(this IDaybook book, DaybookBuilder target, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(target);
        var leaving = await HostedStorage.OfAsync(book, cancellationToken).ConfigureAwait(false);
        await using var closing = leaving.ConfigureAwait(false);
        ExpectMovable(leaving.Storage);
        var stores = await target.Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false);
        await using var opened = stores.ConfigureAwait(false);
        var copyKeys = await KeyTransfer.PrepareAsync(leaving.DefaultKeys, target, cancellationToken).ConfigureAwait(false);
        var metered = leaving.Storage with { Ledgers = new MeteredLedgers(leaving.Storage.Ledgers, leaving.NewMeter("The promotion")) };
        await metered.PromoteAsync(stores, leaving.PrepareAsync, leaving.StopAsync, copyKeys, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The same for a book that is not open in this process. A promotion that was interrupted at its last step is only finished.
    /// </summary>
    internal static async ValueTask PromoteClosedAsync(
        StoredBook closed, ISubjectKeyStore? keys, DaybookBuilder target, CancellationToken cancellationToken)
    {
        ExpectMovable(closed);
        var stores = await target.Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false);
        await using var opened = stores.ConfigureAwait(false);
        if (await closed.ResumeMoveAsync(stores, target.Scheduler, cancellationToken).ConfigureAwait(false) is not { } book)
            return;
        var copyKeys = await KeyTransfer.PrepareAsync(keys, target, cancellationToken).ConfigureAwait(false);
        await book.PromoteAsync(stores, static () => Task.CompletedTask, static () => Task.CompletedTask, copyKeys, cancellationToken)
            .ConfigureAwait(false);
    }

    private static void ExpectMovable(StoredBook book)
    {
        if (!book.CanBePromoted)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "Only a book in a folder or in PostgreSQL can be promoted. Back up this book and restore it to the target instead.");
    }
}
