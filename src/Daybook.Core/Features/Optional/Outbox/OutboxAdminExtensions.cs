using Daybook.Core.Features;

namespace Daybook;

/// <summary>Extension methods for administering outboxes.</summary>
public static class OutboxAdminExtensions
{
    /// <summary>
    /// Tells the book that you no longer use an outbox table, so that redacting events or deleting a tenant does not wait for that table.
    /// First remove the outbox from every process, and drop or empty the table.
    /// </summary>
    /// <remarks>Its dead letters (failed commands) are kept.</remarks>
    /// <param name="admin">The book's administration.</param>
    /// <param name="name">The class name of its <c>DbContext</c>, or <c>postgres</c>.</param>
    /// <param name="cancellationToken">Stops waiting for the store.</param>
    /// <returns>False if the book has no outbox of that name.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: this process still has the outbox, is a client of
    /// silos, or the book is limited to a tenant.</exception>
    public static async ValueTask<bool> RetireOutboxAsync(this BookAdmin admin, string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(admin);
        ArgumentException.ThrowIfNullOrEmpty(name);
        await HostedStorage.OfAsync(admin.Book, cancellationToken).ConfigureAwait(false);
        var book = IBookHost.Of(admin.Book)!.Local!;
        if (book.Features.Services.Find<BookOutboxes>()?.Tables.ContainsKey(name) == true)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The outbox '{name}' is registered in this program. Remove it from the application before you retire it.");
        var recorded = RecordedNames.OfOutboxes(book);
        if (!(await recorded.ReadAsync(cancellationToken).ConfigureAwait(false)).Contains(name))
            return false;
        await recorded.RemoveAsync(name, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>
    /// Lets this book run the commands in your outbox table that were queued for another book. Use it after replacing that book with this
    /// one.
    /// </summary>
    /// <remarks>A restored, promoted or repartitioned book does not normally need this.</remarks>
    /// <param name="admin">The book's administration.</param>
    /// <param name="formerBook">The id that the job <c>outbox-relay</c> reports. Stop that book first.</param>
    /// <param name="cancellationToken">Stops waiting for the store.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: this process is a client of silos, or the book is
    /// limited to a tenant.</exception>
    public static async ValueTask AdoptOutboxRowsAsync(this BookAdmin admin, Guid formerBook, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(admin);
        ArgumentOutOfRangeException.ThrowIfEqual(formerBook, Guid.Empty);
        await HostedStorage.OfAsync(admin.Book, cancellationToken).ConfigureAwait(false);
        var book = IBookHost.Of(admin.Book)!.Local!;
        await OutboxBooks.RecordOf(book).AddAsync([$"{formerBook}"], cancellationToken).ConfigureAwait(false);
    }
}
