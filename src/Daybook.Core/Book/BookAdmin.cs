using Daybook.Core.Log;
using Daybook.Core.Upgrade;

namespace Daybook;

/// <summary>The administration of a book. Get it from <c>book.Admin</c>, in any process that opens the book's store.</summary>
public sealed class BookAdmin
{
    internal BookAdmin(IDaybook book) => Book = book;

    /// <summary>The book, for the extension members of <see cref="BookAdmin"/>.</summary>
    internal IDaybook Book { get; }

    /// <summary>Reads the book's level, the older processes that still run on it, and the progress of its upgrade steps.</summary>
    /// <param name="cancellationToken">Stops waiting for the store.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: this process is a client of silos, or the book is
    /// limited to a tenant.</exception>
    public async ValueTask<UpgradeStatus> GetUpgradeStatusAsync(CancellationToken cancellationToken = default)
    {
        var hosted = await HostedStorage.OfAsync(Book, cancellationToken).ConfigureAwait(false);
        return await UpgradeSteps.ReadStatusAsync(hosted.Storage, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Raises the book to the level of this release. It cannot be undone: older releases can no longer open the book. Commands continue
    /// meanwhile, and the partitions run their remaining upgrade steps in the background. A finalized book is left unchanged.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting. The book may be finalized anyway.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an older process is running, this process is a client of
    /// silos, or the book is limited to a tenant.</exception>
    public async ValueTask FinalizeUpgradeAsync(CancellationToken cancellationToken = default)
    {
        var hosted = await HostedStorage.OfAsync(Book, cancellationToken).ConfigureAwait(false);
        await new LevelRaise(hosted.Storage, hosted.Scheduler, hosted.Time).RunAsync(cancellationToken).ConfigureAwait(false);
        await hosted.Level.RefreshAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Whether reactions, outlets and timers are off, as they are in a separated copy until an operator turns them on.</summary>
    /// <inheritdoc cref="GetUpgradeStatusAsync"/>
    public async ValueTask<bool> AreSideEffectsOffAsync(CancellationToken cancellationToken = default)
    {
        var hosted = await HostedStorage.OfAsync(Book, cancellationToken).ConfigureAwait(false);
        return await hosted.Storage.AreSideEffectsOffAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Starts reactions, outlets and timers in all processes, for good. They catch up on all events since they last ran, and
    /// overdue timers fire. A book in which they are on is left unchanged.</summary>
    /// <inheritdoc cref="GetUpgradeStatusAsync"/>
    public async ValueTask TurnOnSideEffectsAsync(CancellationToken cancellationToken = default)
    {
        var hosted = await HostedStorage.OfAsync(Book, cancellationToken).ConfigureAwait(false);
        await hosted.TurnOnSideEffectsAsync(cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>Adds <c>Admin</c> to a book.</summary>
public static class BookAdminExtensions
{
    /// <param name="book">The book.</param>
    extension(IDaybook book)
    {
        /// <summary>The administration of the book.</summary>
        public BookAdmin Admin => new(book ?? throw new ArgumentNullException(nameof(book)));
    }
}
