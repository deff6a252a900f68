using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>Feeds that any process of the book can read, also one that stands by.</summary>
/// <param name="storage">Where the ledgers are.</param>
/// <param name="closing">Ends all reads.</param>
/// <param name="partitions">How many there are.</param>
/// <param name="owned">The head of a partition that is owned in this process; null for any other.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">Measures them.</param>
internal sealed class BookFeeds(
    Opening<StoredBook> storage, BookClosing closing, int partitions, Func<PartitionId, JournalOffset?> owned, Scheduler scheduler,
    TimeProvider time)
    : IFeedSource
{
    /// <summary>A store may hear a little later than its writer of what is confirmed.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    public int Partitions => partitions;

    public BookClosing Closing => closing;

    public async ValueTask<Guid> BookAsync(CancellationToken cancellationToken) =>
        (await closing.EndsAsync((opening, token) => opening.OpenedAsync(token), storage, cancellationToken).ConfigureAwait(false)).Id;

    public ValueTask<FormerPositions?> FormerAsync(CancellationToken cancellationToken) => closing.EndsAsync(
        async (opening, token) => (await opening.OpenedAsync(token).ConfigureAwait(false)).Former,
        storage, cancellationToken);

    public async ValueTask<IEventFeed> OpenAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        RequestCheck.Partition(partition, partitions);
        return new EndingFeed(await closing.EndsAsync(OpenLedgersAsync, partition, cancellationToken).ConfigureAwait(false), closing);
    }

    public ValueTask<MeasuredFeed> MeasureAsync(PartitionId partition, JournalOffset wanted, CancellationToken cancellationToken) =>
        closing.EndsAsync(
        async (asked, token) =>
        {
            var feed = await OpenLedgersAsync(asked, token).ConfigureAwait(false);
            var (range, start) = (await feed.RangeAsync(token).ConfigureAwait(false), time.GetTimestamp());
            for (; EndOf(asked, range) < wanted && time.GetElapsedTime(start) < s_patience; range = await feed.RangeAsync(token)
                .ConfigureAwait(false))
                await scheduler.DelayAsync(s_pause, time, token).ConfigureAwait(false);
            return new MeasuredFeed(asked, range.Start, EndOf(asked, range), feed.ReadAsync);
        },
        partition, cancellationToken);

    public bool IsOwned(PartitionId partition) => owned(partition) is not null;

    /// <summary>What the ledgers of a partition hold, once they have had the time to show what was confirmed before this call.</summary>
    public async ValueTask<JournalExtent> ExtentAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var feed = await OpenLedgersAsync(partition, cancellationToken).ConfigureAwait(false);
        await scheduler.DelayAsync(s_patience, time, cancellationToken).ConfigureAwait(false);
        var end = EndOf(partition, await feed.RangeAsync(cancellationToken).ConfigureAwait(false));
        return JournalExtent.Of(partition, feed.Manifest, end, await FormerAsync(cancellationToken).ConfigureAwait(false))
            with { MayEndLater = true };
    }

    public async ValueTask<LedgerFeed> OpenLedgersAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var opened = await storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        return await LedgerFeed.OpenAsync(partition, opened.Ledgers, opened.Coordinator, scheduler, time,
            cancellationToken).ConfigureAwait(false);
    }

    private JournalOffset EndOf(PartitionId partition, FeedRange range) => owned(partition) is { } head && head > range.End ? head
        : range.End;

    /// <summary>A feed of the application's events, whose reads end when the book is closed.</summary>
    private sealed class EndingFeed(LedgerFeed feed, BookClosing closing) : IEventFeed
    {
        public PartitionId Partition => feed.Partition;

        public Epoch Epoch => feed.Epoch;

        public JournalOffset Head => feed.Head;

        public ValueTask<FeedBatch> ReadAsync(JournalOffset from, int maxRecords, CancellationToken cancellationToken = default)
        {
            if (from.Value < 0 || maxRecords < 1)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"Cannot read {maxRecords} records from offset {from}. The offset must not be negative, and the count must be " +
                    "at least 1.");
            return closing.EndsAsync(
                async (start, token) => EventAudience.Default.Narrow(
                    CutCommits.RequireNone(await feed.ReadAsync(start, maxRecords, token).ConfigureAwait(false), Partition)),
                from, cancellationToken);
        }
    }
}
