using Daybook.Core.Features;

namespace Daybook;

/// <summary>Compares a book with its store of subject keys.</summary>
public static class MissingKeysExtensions
{
    /// <summary>
    /// Reads all events of the book, and lists the data subjects that are not forgotten and for which the key store has no key, or the
    /// wrong one. It writes nothing. If their keys are lost for good, pass each to <see cref="IPersonalData.ForgetAsync"/>.
    /// </summary>
    /// <param name="book">The book.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>The subjects, ordered by name.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the process is a client of silos, or the book has no
    /// key store. After a transient error, call it again.</exception>
    public static async ValueTask<IReadOnlyList<StreamId>> FindMissingSubjectKeysAsync(
        this IDaybook book, CancellationToken cancellationToken = default)
    {
        TenantBook.RequireWhole(book);
        var opened = IBookHost.Of(book)?.Local ?? throw new DaybookException(
            ErrorCode.InvalidArgument, "A client cannot check the keys. Make the call in a process that opens the book, such as a silo.");
        return await KeyAudit.FindLostAsync(opened.Checked, cancellationToken).ConfigureAwait(false);
    }
}
