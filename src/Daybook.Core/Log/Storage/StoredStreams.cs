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
    public async ValueTask<bool> VisitAllAsync(Func<StoredPartition, ValueTask<bool>> visit, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var journal in storage.ReadJournalsAsync(cancellationToken).Where(each => each.HasLedgers).ConfigureAwait(false))
            {
                var partition = await StoredPartition.ReplayStreamsAsync(storage, journal.Partition, scheduler, cancellationToken)
                    .ConfigureAwait(false);
                if (partition is not null && !await visit(partition).ConfigureAwait(false))
                    return false;
            }
            return true;
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchLedger or ErrorCode.Truncated)
        {
            return false;
        }
    }
}
