using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook;

/// <summary>What the processes of a book must have in common beyond what their programs register: plugins and key naming.</summary>
/// <param name="agree">Has this process serve what was agreed on; null for a book without plugins.</param>
/// <param name="storage">The store of the book.</param>
internal sealed class BookAgreement(Func<StoredBook, bool, CancellationToken, ValueTask>? agree, Opening<StoredBook> storage)
{
    private volatile bool _isMigrated;

    /// <summary>Where the records of the book that this one was re-partitioned from lie; null if there is none.</summary>
    public FormerPositions? Former => storage.Value?.Former;

    /// <summary>How the book spells keys, which is known once its store is open.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the store cannot be opened yet.</exception>
    public async ValueTask<BookNaming> NamingAsync(CancellationToken cancellationToken)
    {
        await storage.TriedAsync(cancellationToken).ConfigureAwait(false);
        return storage.Value?.Naming
            ?? throw new DaybookException(ErrorCode.NotOwner, $"The store of the book is not open: {storage.Why?.Message}", storage.Why);
    }

    /// <summary>Has this process serve what was agreed on.</summary>
    /// <param name="considers">Only finds out whether it could serve what is proposed.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">It cannot; the message has the reason. Then it must own no partition.</exception>
    public async ValueTask ReachAsync(bool considers, CancellationToken cancellationToken)
    {
        if (agree is null)
            return;
        var book = await storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        await agree(book, considers, cancellationToken).ConfigureAwait(false);
        if (considers || _isMigrated || !book.IsMigrating)
            return;
        await BookMigration.CompleteAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        _isMigrated = true;
    }
}
