using Daybook.Core.Log;
using Daybook.Subjects;
using Daybook.Tiering.Progress;

namespace Daybook.Tiering;

/// <summary>Extension methods that move a book to different storage, such as from a local folder to PostgreSQL or BookKeeper.</summary>
internal static class PromotionExtensions
{
    /// <inheritdoc cref="TieringAdminExtensions.PromoteAsync"/>
    internal static async ValueTask PromoteAsync(this IDaybook book, DaybookBuilder target, CancellationToken cancellationToken = default)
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
