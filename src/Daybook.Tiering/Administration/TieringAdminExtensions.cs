namespace Daybook.Tiering;

/// <summary>
/// Extension methods on <c>book.Admin</c> that back up a book, move it to different storage, or change its number of partitions.
/// </summary>
public static class TieringAdminExtensions
{
    /// <summary>
    /// Backs up a running book. The backup contains everything acknowledged before the call, and only whole transactions. Ledgers from
    /// earlier backups of the book are not copied again. It includes the progress of reactions, but no read models.
    /// </summary>
    /// <param name="book">The book, in any process that has opened it, including a standby.</param>
    /// <param name="under">Where the backup goes.</param>
    /// <param name="cancellationToken">Stops it; earlier backups are not affected.</param>
    /// <exception cref="DaybookException">
    /// The under-store or the store of the book failed; the message names what and where. The backup is then incomplete and cannot be
    /// restored. Back up again. <see cref="ErrorCode.InvalidArgument"/>: the process is a client of silos, and has no access to ledgers.
    /// </exception>
    public static ValueTask<Backup> BackUpAsync(this BookAdmin book, IUnderStore under, CancellationToken cancellationToken = default) =>
        Of(book).BackUpAsync(under, cancellationToken);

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
    public static ValueTask PromoteAsync(this BookAdmin book, DaybookBuilder target, CancellationToken cancellationToken = default) =>
        Of(book).PromoteAsync(target, cancellationToken);

    /// <summary>
    /// Copies this book into a new one with another partition count or placement rule. The book keeps serving during the copy, and closes
    /// for the last events. Then open the new one in the stores of <paramref name="target"/>, with the new count and rule. It has the same
    /// streams, versions, command outcomes and timers; reactions and named subscriptions continue. Read models are rebuilt.
    /// </summary>
    /// <remarks>
    /// It first waits until reactions, outlets and named subscriptions have caught up, and fails if one does not.
    /// On a cluster, other processes may own partitions. They lose them permanently when the new book begins, and get them back when this
    /// fails. The keys of personal data are copied to a target in PostgreSQL, unless either side has called <c>UseSubjectKeys</c>.
    /// </remarks>
    /// <param name="book">The book. It is closed when the task completes, even if it fails after the partitions have stopped.</param>
    /// <param name="target">Chooses the empty stores of the new book. The placement rule stays, unless this builder has called
    /// <c>UsePlacement</c>.</param>
    /// <param name="partitions">The number of partitions of the new book; 1 to 4096.</param>
    /// <param name="progress">Receives progress reports several times a second. May be null.</param>
    /// <param name="cancellationToken">Stops it. The book stays where it is.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is a book in the new stores, nothing would
    /// change, the count is out of range, a consumer stays behind, or the new rule has a category, tenant or separator that no stream has.
    /// <see cref="ErrorCode.Truncated"/>: the book was truncated repeatedly before its events were placed. Any other: a store failed, for
    /// example because it is full. After every failure the book is where it was. Call it again: it removes what the attempt has
    /// left.</exception>
    public static ValueTask RepartitionAsync(
        this BookAdmin book, DaybookBuilder target, int partitions, IProgress<RepartitionProgress>? progress = null,
        CancellationToken cancellationToken = default) => Of(book).RepartitionAsync(target, partitions, progress, cancellationToken);

    /// <summary>Lets a repartitioning into this book go ahead although reactions, outlets or named subscriptions are behind. They then get
    /// some events again.</summary>
    /// <param name="target">The builder that is passed to <see cref="RepartitionAsync"/>.</param>
    public static DaybookBuilder AllowRepeatedEvents(this DaybookBuilder target)
    {
        ArgumentNullException.ThrowIfNull(target);
        return target.Configure(options => options.AllowsRepeatedEvents = true);
    }

    private static IDaybook Of(BookAdmin book) => book?.Book ?? throw new ArgumentNullException(nameof(book));
}
