using Daybook.Core.Features;

namespace Daybook;

/// <summary>Maintains the values of <see cref="UniqueAttribute"/> properties.</summary>
public static class UniqueValuesExtensions
{
    /// <summary>
    /// Reads every aggregate that has a <see cref="UniqueAttribute"/> property, protects the values that are not protected yet, and reports
    /// duplicates and invalid values. The book stays in use, and calling it again is safe.
    /// </summary>
    /// <remarks>A book does this by itself when a unique property has changed, and logs the conflicts. Call it to get the full list,
    /// and after a rolling release of such a change, during which the old release may have stored values.</remarks>
    /// <param name="book">The book.</param>
    /// <param name="cancellationToken">Stops it. What was protected stays so.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the process is a client of silos. After a transient
    /// error, call it again.</exception>
    public static async ValueTask<UniqueBackfill> BackfillUniqueValuesAsync(
        this IDaybook book, CancellationToken cancellationToken = default)
    {
        TenantBook.RequireWhole(book);
        var opened = IBookHost.Of(book)?.Local ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "Unique values cannot be backfilled from a client. Make the call in a process that opens the book, such as a silo.");
        return await ClaimBackfill.RunAllAsync(opened.Checked, cancellationToken).ConfigureAwait(false);
    }
}
