namespace Daybook.Core.Log;

/// <summary>Searches a book that may have no owner for the events that a reaction has not read.</summary>
internal static class UnreadEvents
{
    /// <returns>True also if a <see cref="BoundedSearch"/> cannot rule them out.</returns>
    public static async ValueTask<bool> ExistAsync(
        StoredBook book, Func<PartitionId, ValueTask<ProgressState?>> progressIn, Func<RecordedEvent, bool> gets,
        CancellationToken cancellationToken)
    {
        var search = new BoundedSearch(book);
        return !await search.InAllAsync(HasCaughtUpAsync, cancellationToken).ConfigureAwait(false);

        async ValueTask<bool> HasCaughtUpAsync(StoredJournal journal) =>
            await progressIn(journal.Partition).ConfigureAwait(false) is not { IsRetired: false } progress
            || await search.VisitAsync(journal, progress.Next, null, each => !gets(each), cancellationToken).ConfigureAwait(false);
    }
}
