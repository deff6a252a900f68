namespace Daybook.Core.Log;

/// <summary>
/// Finds the aggregates of adopted timers that are stored under the partition's own stream. The id of a timer's command is a hash of its
/// stream, so trying every stream finds it. That can take minutes, which is why the adoption leaves it to a re-partitioning.
/// </summary>
/// <param name="source">The journal of the timers.</param>
/// <param name="cancellationToken">Stops between two timers.</param>
internal sealed class TimerSearch(SourceJournal source, CancellationToken cancellationToken)
{
    /// <summary>The streams by category. The category of the last timer comes first.</summary>
    private List<(StreamId Stream, long Version)[]>? _categories;

    public static bool IsNeeded(in JournalRecord record) => PartitionMap.IsOwnStream(record.Groups.Next().Stream);

    /// <summary>Lists the streams, if an entry of the <see cref="TimerLedger"/> is the first that needs them.</summary>
    public async ValueTask PrepareAsync(JournalEntry entry)
    {
        if (_categories is not null || !IsNeeded(entry))
            return;
        await source.RefreshAsync(cancellationToken).ConfigureAwait(false);
        var streams = source.PointIfTruncated is not { } point ? []
            : await source.ListAsync(await source.ReadStateAsync(point, cancellationToken).ConfigureAwait(false), cancellationToken)
                .Select(each => (Stream: new StreamId(each.Name), each.Head.Version)).ToListAsync(cancellationToken).ConfigureAwait(false);
        _categories = [.. streams.GroupBy(each => each.Stream.Value.Split('/')[0], StringComparer.Ordinal)
            .Select(category => category.ToArray())];
    }

    /// <returns>Null if no stream of the partition has set the timer.</returns>
    public StreamId? StreamOf(in JournalRecord record)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var adopted = TimerHistory.EventsIn(record, default)![0];
        if (!Guid.TryParse(adopted.Metadata.CorrelationId, out var command))
            return null;
        foreach (var category in _categories!)
        {
            var found = Array.FindIndex(category, each => each.Version >= adopted.Version.Value
                && IdempotencyId.Of(TimerLedger.Table, adopted with { Stream = each.Stream }).ToCommandId().Value == command);
            if (found < 0)
                continue;
            _categories = [category, .. _categories.Where(other => other != category)];
            return category[found].Stream;
        }
        return null;
    }

    private static bool IsNeeded(JournalEntry entry)
    {
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            if (IsNeeded(cursor.Read()))
                return true;
        }
        return false;
    }
}
