using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// Looks for streams in a book that may have no owner. Each partition costs a replay from its recovery point, so a search ends as soon as
/// it has its answer.
/// </summary>
internal sealed class StoredStreams(StoredBook storage, Scheduler scheduler)
{
    /// <summary>Whether it is certain that none of the categories has a stream.</summary>
    public ValueTask<bool> AreEmptyAsync(IEnumerable<string> categories, CancellationToken cancellationToken) => VisitAllAsync(
        async partition => !await categories.ToAsyncEnumerable()
            .SelectMany(category => partition.StreamsAsync($"{category}/", cancellationToken))
            .AnyAsync(cancellationToken).ConfigureAwait(false),
        cancellationToken);

    /// <summary>Visits one partition after another.</summary>
    /// <param name="visit">Returns whether to continue.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>False if a visit ended the search, or a journal is damaged. Its owner reports the damage.</returns>
    public ValueTask<bool> VisitAllAsync(Func<StoredPartition, ValueTask<bool>> visit, CancellationToken cancellationToken) =>
        new BoundedSearch(storage).InAllAsync(async journal =>
        {
            var partition = await StoredPartition.ReplayStreamsAsync(storage, journal.Partition, scheduler, cancellationToken)
                .ConfigureAwait(false);
            return partition is null || await visit(partition).ConfigureAwait(false);
        }, cancellationToken);
}
