using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>Bounds for readers that cannot reach the owner, on a store that orders nothing. One delay covers all that the journals had
/// before it, so a backlog does not wait again for every batch. Thread-safe.</summary>
/// <param name="feeds">The journals.</param>
/// <param name="inFlight">An append is assumed to show within this time.</param>
/// <param name="scheduler">Runs the delays.</param>
/// <param name="time">Measures them.</param>
internal sealed class AssumedBounds(BookFeeds feeds, TimeSpan inFlight, Scheduler scheduler, TimeProvider time)
{
    private readonly Lock _lock = new();
    private SequenceNumber _settled; // no record up to this number is in flight
    private bool _isMeasuring;

    /// <inheritdoc cref="IStepSource.BoundAsync"/>
    public async ValueTask<SequenceBound> OfAsync(LedgerFeed feed, SequenceNumber seen, CancellationToken cancellationToken)
    {
        SequenceNumber through;
        lock (_lock)
            through = _settled;
        if (through < seen)
        {
            var durable = await GreatestAsync(seen, cancellationToken).ConfigureAwait(false);
            await scheduler.DelayAsync(inFlight, scheduler.RunningClock(time), cancellationToken).ConfigureAwait(false);
            lock (_lock)
                through = _settled = SequenceNumber.Max(_settled, durable);
        }
        return new((await feed.RangeAsync(cancellationToken).ConfigureAwait(false)).End, through);
    }

    /// <summary>A reader asks for all partitions at once, and one of these calls measures the journals.</summary>
    private async ValueTask<SequenceNumber> GreatestAsync(SequenceNumber known, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _isMeasuring, true))
            return known;
        try
        {
            var lasts = Enumerable.Range(0, feeds.Partitions).Select(i => LastOfAsync(new PartitionId(i), cancellationToken));
            return (await Task.WhenAll(lasts).ConfigureAwait(false)).Append(known).Max();
        }
        finally
        {
            Volatile.Write(ref _isMeasuring, false);
        }
    }

    private async Task<SequenceNumber> LastOfAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        try
        {
            var feed = await feeds.OpenLedgersAsync(partition, cancellationToken).ConfigureAwait(false);
            var range = await feed.RangeAsync(cancellationToken).ConfigureAwait(false);
            return await feed.Reader.NumberAtAsync(range.End.Plus(-1), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException)
        {
            return default; // a lower number only costs another delay, and the partition's reader reports the error
        }
    }
}
