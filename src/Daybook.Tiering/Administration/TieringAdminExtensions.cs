namespace Daybook.Tiering;

/// <summary>
/// Extension methods on <c>book.Admin</c> that back up a book, move it to different storage, or change its number of partitions.
/// </summary>
public static class TieringAdminExtensions
{
    /// <inheritdoc cref="BackupExtensions.BackUpAsync"/>
    public static ValueTask<Backup> BackUpAsync(this BookAdmin book, IUnderStore under, CancellationToken cancellationToken = default) =>
        Of(book).BackUpAsync(under, cancellationToken);

    /// <inheritdoc cref="PromotionExtensions.PromoteAsync"/>
    public static ValueTask PromoteAsync(this BookAdmin book, DaybookBuilder target, CancellationToken cancellationToken = default) =>
        Of(book).PromoteAsync(target, cancellationToken);

    /// <inheritdoc
    /// cref="RepartitionExtensions.RepartitionAsync(IDaybook, DaybookBuilder, int, IProgress{RepartitionProgress}, CancellationToken)"/>
    public static ValueTask RepartitionAsync(
        this BookAdmin book, DaybookBuilder target, int partitions, IProgress<RepartitionProgress>? progress = null,
        CancellationToken cancellationToken = default) => Of(book).RepartitionAsync(target, partitions, progress, cancellationToken);

    private static IDaybook Of(BookAdmin book) => book?.Book ?? throw new ArgumentNullException(nameof(book));
}
