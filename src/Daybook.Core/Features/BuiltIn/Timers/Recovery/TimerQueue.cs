using System.Runtime.CompilerServices;
using Daybook.Jobs;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Reads the whole queue of a partition from the timer table, a page at a time.</summary>
/// <param name="table">The table.</param>
/// <param name="partition">The partition.</param>
/// <param name="pageRows">How many rows one query returns.</param>
internal sealed class TimerQueue(IReadModel<TimerRow> table, PartitionId partition, int pageRows = TimerSends.Page)
{
    /// <summary>All rows, including those of timers that were cancelled or replaced. Rows may be removed between pages.</summary>
    public async IAsyncEnumerable<List<TimerRow>> PagesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var queue = TimerTable.QueueOf(partition);
        for (var from = queue; ;)
        {
            var page = await table.QueryAsync(from, limit: pageRows, cancellationToken: cancellationToken)
                .TakeWhile(row => row.Key.StartsWith(queue, StringComparison.Ordinal)).ToListAsync(cancellationToken).ConfigureAwait(false);
            if (page.Count == 0)
                yield break;
            Job.Heartbeat();
            yield return page.ConvertAll(row => row.Value);
            from = page[^1].Key + '/';
        }
    }

    /// <summary>The timers that were neither cancelled nor replaced.</summary>
    public async ValueTask<HashSet<EndedTimer>> PendingAsync(CancellationToken cancellationToken)
    {
        var pending = new HashSet<EndedTimer>();
        await foreach (var page in PagesAsync(cancellationToken).ConfigureAwait(false))
        {
            var named = await table.GetManyAsync([.. page.Select(row => TimerTable.KeyOf(row.Timer))], cancellationToken)
                .ConfigureAwait(false);
            pending.UnionWith(page.Where(row => named.GetValueOrDefault(TimerTable.KeyOf(row.Timer))?.Version == row.Version)
                .Select(row => row.Ended));
        }
        return pending;
    }

    /// <summary>The rows of timers, with their commands, in the same order.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: a row is gone.</exception>
    public async IAsyncEnumerable<TimerRow> RowsAsync(
        IEnumerable<EndedTimer> timers, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var keys in timers.Select(timer => TimerTable.PlaceOf(partition, timer)).Chunk(TimerSends.Page))
        {
            var rows = await table.GetManyAsync(keys, cancellationToken).ConfigureAwait(false);
            foreach (var key in keys)
                yield return rows.GetValueOrDefault(key)
                    ?? throw new DaybookException(ErrorCode.Unavailable,
                        $"The row '{key}' was removed from the timer table while it was read.");
        }
    }
}
